using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Mesh.EntityFrameworkCore.Tests.Support;

public enum FailingStep
{
    Save,
    Commit,
}

/// <summary>Lets a context's save or commit fail once, with an error that <c>EnableRetryOnFailure</c> retries.</summary>
/// <param name="step">The step that fails; null for a context without retries.</param>
internal sealed class TransientFailure(FailingStep? step) : DbCommandInterceptor, IDbTransactionInterceptor
{
    public bool IsPending { get; private set; }

    public void Arm() => IsPending = step is not null;

    public void Configure(DbContextOptionsBuilder options, string connectionString) => options
        .UseNpgsql(connectionString, npgsql => _ = step is null ? npgsql : npgsql.EnableRetryOnFailure())
        .UseMeshOutbox()
        .AddInterceptors(this);

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        if (command.CommandText.Contains("mesh_outbox", StringComparison.Ordinal))
        {
            FailAt(FailingStep.Save);
        }

        return new(result);
    }

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        FailAt(FailingStep.Commit);
        return new(result);
    }

    private void FailAt(FailingStep current)
    {
        if (IsPending && current == step)
        {
            IsPending = false;
            throw new TimeoutException("The test has failed this step.");
        }
    }
}
