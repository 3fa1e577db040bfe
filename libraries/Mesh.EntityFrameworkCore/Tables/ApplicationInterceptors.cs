using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Inspects the interceptors of a context that are not Mesh's.</summary>
internal static class ApplicationInterceptors
{
    /// <summary>
    /// Whether an interceptor runs between Mesh's <c>SavingChanges</c> and the first command of a save. Such an interceptor can use the
    /// transaction or replace the command, so the transaction must already be guarded.
    /// </summary>
    public static bool CanSeeBegin(DbContext context) => CanSeeCommands(context)
        || List(context).SkipWhile(interceptor => interceptor is not TableInterceptor)
            .Any(interceptor => interceptor is ISaveChangesInterceptor && IsForeign(interceptor));

    /// <summary>Whether an interceptor can change the commands of a save, or begin a transaction around them.</summary>
    public static bool CanSeeCommands(DbContext context) => List(context)
        .Any(interceptor => interceptor is IDbConnectionInterceptor or IDbTransactionInterceptor or IDbCommandInterceptor && IsForeign(interceptor));

    /// <summary>EF Core calls the interceptors of its plugins first.</summary>
    private static IEnumerable<IInterceptor> List(DbContext context) => context.GetService<IEnumerable<IInterceptor>>()
        .Concat(context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? []);

    private static bool IsForeign(IInterceptor interceptor) => interceptor.GetType().Assembly != typeof(TableInterceptor).Assembly;
}
