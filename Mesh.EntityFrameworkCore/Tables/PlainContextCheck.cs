<<<<<<< Updated upstream
using Mesh.Contracts;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
=======
using System.Collections.Concurrent;
using Mesh.Contracts;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.EntityFrameworkCore.Diagnostics;
>>>>>>> Stashed changes
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Tables;

<<<<<<< Updated upstream
/// <summary>Warns if a key's method writes through a context that is not part of the key's commit, and so commits by itself.</summary>
/// <remarks>It only warns, because an application can do that on purpose, for example to record a failed attempt.</remarks>
internal static partial class PlainContextCheck
{
    /// <summary>Called for each command of a context that has no session.</summary>
    public static void OnExecuting(CommandEventData eventData)
    {
        var isWrite = eventData.CommandSource
            is CommandSource.SaveChanges or CommandSource.ExecuteUpdate or CommandSource.ExecuteDelete or CommandSource.ExecuteSqlRaw;
        if (!isWrite || RunningCall.Own is not { } call || StepFlow.Current is not null || eventData.Context is not { } context
            || TablePart.FindOwner(eventData.Command.Transaction) is not null)
        {
            return;
        }

        var services = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.ApplicationServiceProvider;
        if (services?.GetService<NodeStore>()?.Log.Of(call.Service) is not { } log)
        {
            return;
        }

        if (call.Part is TablePart)
        {
            SecondContextWrites(log, call.Service, context.GetType().Name);
        }
        else
        {
            PlainContextWrites(log, call.Service, context.GetType().Name);
        }
    }

=======
/// <summary>Warns if a call that has <see cref="IMeshDb{TContext}"/> writes through another context, which commits by itself.</summary>
/// <remarks>It only warns, because an application can do that on purpose, for example to record a failed attempt.</remarks>
internal sealed partial class SecondContextCheck(RunningCall call, DbContextSession session, ThrottledLog log)
{
    private static readonly ConcurrentDictionary<RunningCall, SecondContextCheck> Running = new();

    /// <summary>Watches the current call until <see cref="Stop"/>. Returns null if no call is current.</summary>
    public static SecondContextCheck? Start(DbContextSession session) => RunningCall.Own is { } own
        ? Running[own] = new(own, session, session.Part.Services.GetRequiredService<NodeStore>().Log)
        : null;

    /// <summary>Called for each command of a context that has no session.</summary>
    public static void OnExecuting(CommandEventData eventData)
    {
        if (eventData.CommandSource
                is CommandSource.SaveChanges or CommandSource.ExecuteUpdate or CommandSource.ExecuteDelete or CommandSource.ExecuteSqlRaw
            && RunningCall.Own is { } own && Running.TryGetValue(own, out var check))
        {
            check.OnWriting(eventData);
        }
    }

    public void Stop() => Running.TryRemove(KeyValuePair.Create(call, this));

>>>>>>> Stashed changes
    [LoggerMessage(2782, LogLevel.Warning, "Table changes are outside of a key's commit: a call to '{Service}' writes through a second "
        + "context ({Context}), which commits by itself. Those changes remain if the method fails, and are repeated if it runs again. "
        + "Write through the context of IMeshDb instead")]
    private static partial void SecondContextWrites(ILogger logger, string service, string? context);

<<<<<<< Updated upstream
    [LoggerMessage(2783, LogLevel.Warning, "Table changes can be repeated: '{Service}' writes through a context that commits by itself, "
        + "so the changes are stored again if the method is retried. Take IMeshDb<{Context}> in the service's constructor")]
    private static partial void PlainContextWrites(ILogger logger, string service, string context);
=======
    private void OnWriting(CommandEventData eventData)
    {
        if (eventData.Command.Transaction is not { } transaction || transaction != session.Transaction)
        {
            SecondContextWrites(log.Of(call.Service), call.Service, eventData.Context?.GetType().Name);
        }
    }
>>>>>>> Stashed changes
}
