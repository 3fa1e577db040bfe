using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>The points of a save that is a single command.</summary>
public enum SavePoint
{
    /// <summary>The command has not been sent.</summary>
    BeforeCommand,

    /// <summary>The command is on its way, and reaches the server after the save has failed.</summary>
    InTransit,

    /// <summary>The command has committed, and Mesh has not got its answer.</summary>
    AfterCommit,
}

/// <summary>Loses the connection of the next save that has a message, at a chosen point.</summary>
internal sealed class BrokenSave : DbCommandInterceptor
{
    private SavePoint? _point;
    private Func<Task>? _action;
    private Func<Task>? _beforeAnswer;
    private NpgsqlCommand? _inTransit;

    /// <summary>The text of the last command that had a message.</summary>
    public string LastCommand { get; private set; } = "";

    /// <param name="point">The point.</param>
    /// <param name="action">Runs at that point, before the connection is lost.</param>
    public void Arm(SavePoint point, Func<Task>? action = null) => (_point, _action) = (point, action);

    /// <summary>Runs an action after the next commit, before the save gets its answer.</summary>
    public void DelayAnswer(Func<Task> action) => _beforeAnswer = action;

    /// <summary>Runs the command that is in transit, if there is one.</summary>
    public async Task DeliverAsync(string connectionString)
    {
        await using var connection = new NpgsqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = _inTransit;
        command?.Connection = connection;
        await (command?.ExecuteNonQueryAsync() ?? Task.CompletedTask);
    }

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken = default)
    {
        if (HasMessage(command))
        {
            LastCommand = command.CommandText;
            _inTransit = _point == SavePoint.InTransit ? ((NpgsqlCommand)command).Clone() : _inTransit;
            await (_point is SavePoint.BeforeCommand or SavePoint.InTransit ? BreakAsync() : Task.CompletedTask);
        }

        return result;
    }

    public override async ValueTask<InterceptionResult> DataReaderClosingAsync(
        DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result)
    {
        await (Interlocked.Exchange(ref _beforeAnswer, null)?.Invoke() ?? Task.CompletedTask);
        await (_point == SavePoint.AfterCommit && HasMessage(command) ? BreakAsync() : Task.CompletedTask);
        return result;
    }

    private static bool HasMessage(DbCommand command) => command.CommandText.Contains("mesh_outbox", StringComparison.Ordinal);

    private async Task BreakAsync()
    {
        _point = null;
        await (_action?.Invoke() ?? Task.CompletedTask);
        throw new NpgsqlException("Exception while reading from stream", new IOException());
    }

    /// <summary>Calls the host's <see cref="BrokenSave"/> without registering it, which would give each save a transaction.</summary>
    internal sealed class Hidden(IEnumerable<IInterceptor> others, IEnumerable<IInterceptorAggregator> aggregators, IDbContextOptions options)
        : IInterceptors
    {
        private readonly IInterceptor[] _all = List(others, options.FindExtension<CoreOptionsExtension>()!);

        public TInterceptor? Aggregate<TInterceptor>()
            where TInterceptor : class, IInterceptor =>
            (TInterceptor?)aggregators.Single(aggregator => aggregator.InterceptorType == typeof(TInterceptor)).AggregateInterceptors(_all);

        private static IInterceptor[] List(IEnumerable<IInterceptor> others, CoreOptionsExtension core) =>
            [.. others, .. core.Interceptors ?? [], core.ApplicationServiceProvider!.GetRequiredService<BrokenSave>()];
    }
}
