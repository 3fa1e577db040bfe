using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Cheaper forms of the members of <see cref="DbContext.Database"/> that Mesh needs for each request.</summary>
/// <remarks>The first use of that facade creates services that a save does not need, such as the context's query compiler.</remarks>
internal static class ContextServices
{
    private static volatile Type? _npgsqlProvider;

    /// <summary>Returns whether the context uses Npgsql. Npgsql's own check reads the names of assemblies on every call.</summary>
    public static bool IsNpgsql(DbContext context)
    {
        var provider = context.GetService<IDatabaseProvider>().GetType();
        if (provider == _npgsqlProvider)
        {
            return true;
        }

        if (!context.Database.IsNpgsql())
        {
            return false;
        }

        _npgsqlProvider = provider;
        return true;
    }

    /// <summary>Returns the application's provider that has created the context's options; null if the application has built them.</summary>
    public static IServiceProvider? FindProvider(DbContext context) =>
        context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.ApplicationServiceProvider;

    /// <summary>Returns the current transaction of a context that has no <see cref="DbContextSession"/>; null if there is none.</summary>
    public static IDbContextTransaction? FindTransaction(DbContext context) =>
        context.GetService<IDbContextTransactionManager>().CurrentTransaction;

    /// <summary>Returns the transaction in which the context is enlisted, or that of a <see cref="TransactionScope"/>, or null.</summary>
    public static Transaction? FindAmbientTransaction(DbContext context) =>
        (context.GetService<IDbContextTransactionManager>() as ITransactionEnlistmentManager)?.EnlistedTransaction ?? Transaction.Current;
}
