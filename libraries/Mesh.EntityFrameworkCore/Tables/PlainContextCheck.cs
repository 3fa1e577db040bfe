using Mesh.Contracts;
using Mesh.Keys;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Refuses the writes of a stateful method through a context of its scope that is not part of the key's commit.</summary>
/// <remarks>A method can create another context on purpose, such as to record a failure.</remarks>
internal static class PlainContextCheck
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
        if (eventData.Context is { } context && FindStatefulCall(context) is { } call && IsWrite(eventData.CommandSource, eventData.Command.CommandText))
        {
            ThrowIfInScope(call, context);
        }
    }

    private static bool IsWrite(CommandSource source, string sql) => source switch
    {
        CommandSource.SaveChanges or CommandSource.ExecuteUpdate or CommandSource.ExecuteDelete => true,
        CommandSource.ExecuteSqlRaw => !RawSql.HasOnlySettings(sql),
        CommandSource.FromSqlQuery => RawSql.ChangesRows(sql),
        _ => sql.Contains(RawSqlTagger.Tag, StringComparison.Ordinal) && RawSql.ChangesRows(sql),
    };

    /// <summary>Returns null outside a stateful method, and for a context that uses the transaction of that method.</summary>
    private static RunningCall? FindStatefulCall(DbContext context) =>
        RunningCall.Own is { IsStateless: false } call && StepFlow.Current is null && ContextServices.IsNpgsql(context)
        && TablePart.FindOwner(ContextServices.FindTransaction(context)?.GetDbTransaction()) is null
            ? call
            : null;

    private static void ThrowIfInScope(RunningCall call, DbContext context)
    {
        if (call.Scope is not { } scope || FindServiceType(scope, context) is not { } type)
        {
            return;
        }

        var name = context.GetType().Name;
        var registration = type.IsAssignableTo(typeof(DbContext)) && type != typeof(DbContext)
            ? ""
            : $" Let {TypeNames.Of(type)} resolve to the same context, for example with AddDbContext<{TypeNames.Of(type)}, {name}>.";
        throw new InvalidOperationException(
            $"Cannot write through {name} outside the commit of the stateful service '{call.Service}': the rows would be stored even if "
            + $"the method fails, and again if it is retried. Take IMeshDb<{name}> in the service's constructor.{registration} If the rows "
            + $"must survive a failure of the method, use a context from IDbContextFactory<{name}>.");
    }

    /// <summary>Returns the type for which the scope supplies the context; null if the context comes from elsewhere.</summary>
    private static Type? FindServiceType(IServiceProvider scope, DbContext context)
    {
        try
        {
            return scope.GetServices<ObservedContext>()
                .Select(observed => observed.Type)
                .Where(type => type.IsInstanceOfType(context))
                .Concat(scope.GetRequiredService<ServiceRegistrations>().FindScopedAliases(context.GetType()))
                .FirstOrDefault(type => scope.GetService(type) == context);
        }
        catch (ObjectDisposedException) // a filter can write after the method's scope has ended
        {
            return null;
        }
    }
}
