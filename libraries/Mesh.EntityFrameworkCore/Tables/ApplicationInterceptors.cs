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
    public static bool CanSeeBegin(DbContext context)
    {
        var configured = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];
        var followsMesh = false;

        // EF Core calls the interceptors of its plugins first.
        foreach (var interceptor in context.GetService<IEnumerable<IInterceptor>>().Concat(configured))
        {
            if (interceptor.GetType().Assembly == typeof(TableInterceptor).Assembly)
            {
                followsMesh |= interceptor is TableInterceptor;
            }
            else if (interceptor is IDbConnectionInterceptor or IDbTransactionInterceptor or IDbCommandInterceptor
                || (followsMesh && interceptor is ISaveChangesInterceptor))
            {
                return true;
            }
        }

        return false;
    }
}
