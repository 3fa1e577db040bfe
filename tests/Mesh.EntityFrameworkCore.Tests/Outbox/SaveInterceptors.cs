using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>Changes the text of each save's command, before and after Mesh has appended its messages.</summary>
internal sealed class SaveRewriter(Func<string, string> before, Func<string, string> after) : DbCommandInterceptor
{
    public override DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        Rewrite(result, eventData.CommandSource, before);
        return result;
    }

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken = default)
    {
        Rewrite(command, eventData.CommandSource, after);
        return new(result);
    }

    private static void Rewrite(DbCommand command, CommandSource source, Func<string, string> change) =>
        command.CommandText = source == CommandSource.SaveChanges ? change(command.CommandText) : command.CommandText;
}

/// <summary>Begins a transaction for a save that has none, and leaves its end to the application.</summary>
internal sealed class TransactionStarter : DbCommandInterceptor
{
    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken = default)
    {
        if (eventData is { CommandSource: CommandSource.SaveChanges, Context.Database.CurrentTransaction: null })
        {
            await eventData.Context.Database.BeginTransactionAsync(cancellationToken);
        }

        return result;
    }
}
