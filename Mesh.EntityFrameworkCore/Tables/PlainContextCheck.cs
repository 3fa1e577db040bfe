using Mesh.Contracts;
using Mesh.Persistence;
using Mesh.Telemetry;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Tables;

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
        if (services?.GetService<NodeContext>()?.ThrottledLog.Of(call.Service) is not { } log)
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

    [LoggerMessage(2782, LogLevel.Warning, "Table changes are outside of a key's commit: a call to '{Service}' writes through a second "
        + "context ({Context}), which commits by itself. Those changes remain if the method fails, and are repeated if it runs again. "
        + "Write through the context of IMeshDb instead")]
    private static partial void SecondContextWrites(ILogger logger, string service, string? context);

    [LoggerMessage(2783, LogLevel.Warning, "Table changes can be repeated: '{Service}' writes through a context that commits by itself, "
        + "so the changes are stored again if the method is retried. Take IMeshDb<{Context}> in the service's constructor")]
    private static partial void PlainContextWrites(ILogger logger, string service, string context);
}
