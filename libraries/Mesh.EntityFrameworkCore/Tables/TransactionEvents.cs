using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Calls a context's transaction interceptors and diagnostics for a transaction that EF Core has not begun itself.</summary>
internal sealed class TransactionEvents(DbContext context, DbTransaction transaction)
{
    private readonly IRelationalConnection _connection = context.GetService<IRelationalConnection>();
    private readonly IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> _logger =
        context.GetService<IDiagnosticsLogger<DbLoggerCategory.Database.Transaction>>();

    public Guid Id { get; } = Guid.NewGuid();

    /// <summary>Whether to call the asynchronous methods of interceptors. It follows the application's latest call.</summary>
    public bool IsAsync { get; set; } = true;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public async Task OnStartedAsync(CancellationToken cancellationToken) => _ = IsAsync
        ? await _logger.TransactionStartedAsync(_connection, transaction, Id, Now, TimeSpan.Zero, cancellationToken).ConfigureAwait(false)
        : _logger.TransactionStarted(_connection, transaction, Id, Now, TimeSpan.Zero);

    public async Task OnCommittingAsync(CancellationToken cancellationToken) => _ = IsAsync
        ? await _logger.TransactionCommittingAsync(_connection, transaction, Id, Now, cancellationToken).ConfigureAwait(false)
        : _logger.TransactionCommitting(_connection, transaction, Id, Now);

    public async Task OnRollingBackAsync() => _ = IsAsync
        ? await _logger.TransactionRollingBackAsync(_connection, transaction, Id, Now).ConfigureAwait(false)
        : _logger.TransactionRollingBack(_connection, transaction, Id, Now);

    public Task OnCommittedAsync()
    {
        if (IsAsync)
        {
            return _logger.TransactionCommittedAsync(_connection, transaction, Id, Now, TimeSpan.Zero);
        }

        _logger.TransactionCommitted(_connection, transaction, Id, Now, TimeSpan.Zero);
        return Task.CompletedTask;
    }

    public Task OnRolledBackAsync()
    {
        if (IsAsync)
        {
            return _logger.TransactionRolledBackAsync(_connection, transaction, Id, Now, TimeSpan.Zero);
        }

        _logger.TransactionRolledBack(_connection, transaction, Id, Now, TimeSpan.Zero);
        return Task.CompletedTask;
    }
}
