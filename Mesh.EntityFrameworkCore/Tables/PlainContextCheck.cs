using Mesh.Contracts;
using Mesh.Persistence;
using Mesh.Telemetry;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Checks the writes of a stateful method through a context that is not part of the key's commit, and so commits by itself.</summary>
/// <remarks>The context of the call's scope is refused. A method can use another context on purpose, such as to record a failure.</remarks>
internal static partial class PlainContextCheck
{
    /// <summary>Called before each save of a context that has no session, because EF Core would wrap the exception of a command.</summary>
    public static void OnSaving(DbContext context)
    {
        if (FindStatefulCall(context) is { } call && context.ChangeTracker.HasChanges())
        {
            ThrowIfInScope(call, context);
        }
    }

    /// <summary>Called for each command of a context that has no session.</summary>
    public static void OnExecuting(CommandEventData eventData)
    {
        var isWrite = eventData.CommandSource
            is CommandSource.SaveChanges or CommandSource.ExecuteUpdate or CommandSource.ExecuteDelete or CommandSource.ExecuteSqlRaw;
        if (!isWrite || eventData.Context is not { } context || FindStatefulCall(context) is not { } call)
        {
            return;
        }

        ThrowIfInScope(call, context);
        var services = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.ApplicationServiceProvider;
        if (services?.GetService<NodeContext>()?.ThrottledLog.Of(call.Service) is { } log)
        {
            SecondContextWrites(log, call.Service, context.GetType().Name);
        }
    }

    /// <summary>Returns null outside a stateful method, and for a context that uses the transaction of that method.</summary>
    private static RunningCall? FindStatefulCall(DbContext context) =>
        RunningCall.Own is { IsStateless: false } call && StepFlow.Current is null && ContextServices.IsNpgsql(context)
        && TablePart.FindOwner(ContextServices.FindTransaction(context)?.GetDbTransaction()) is null
            ? call
            : null;

    private static void ThrowIfInScope(RunningCall call, DbContext context)
    {
        if (IsInScope(call.Scope, context))
        {
            var name = context.GetType().Name;
            throw new InvalidOperationException(
                $"Cannot write through {name} outside the commit of the stateful service '{call.Service}': the rows would be stored even if "
                + $"the method fails, and again if it is retried. Take IMeshDb<{name}> in the service's constructor. If the rows must "
                + $"survive a failure of the method, use a context from IDbContextFactory<{name}>.");
        }
    }

    private static bool IsInScope(IServiceProvider? scope, DbContext context)
    {
        try
        {
            return scope is not null && scope.GetServices<ObservedContext>()
                .Any(observed => observed.Type.IsInstanceOfType(context) && scope.GetService(observed.Type) == context);
        }
        catch (ObjectDisposedException) // a filter can write after the method's scope has ended
        {
            return false;
        }
    }

    [LoggerMessage(2782, LogLevel.Warning, "Table changes are outside of a key's commit: a call to '{Service}' writes through a second "
        + "context ({Context}), which commits by itself. Those changes remain if the method fails, and are repeated if it runs again. "
        + "Write through the context of IMeshDb instead")]
    private static partial void SecondContextWrites(ILogger logger, string service, string? context);
}
