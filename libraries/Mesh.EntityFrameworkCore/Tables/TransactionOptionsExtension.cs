using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Passes the transactions and execution strategies of <c>DbContext.Database</c> through Mesh.</summary>
/// <remarks>
/// Only the dependencies of that facade are replaced. EF Core's own code still sees the key's real transaction, and a provider that is not
/// relational never resolves this service.
/// </remarks>
internal sealed class TransactionOptionsExtension : IDbContextOptionsExtension
{
#pragma warning disable EF1001 // The container supplies the other arguments, so only the name of this type must stay the same.
    private static readonly ObjectFactory CreateDependencies = ActivatorUtilities.CreateFactory(
        typeof(Microsoft.EntityFrameworkCore.Storage.Internal.RelationalDatabaseFacadeDependencies),
        [typeof(IDbContextTransactionManager), typeof(IExecutionStrategy), typeof(IExecutionStrategyFactory)]);
#pragma warning restore EF1001

    public DbContextOptionsExtensionInfo Info => field ??= new MeshExtensionInfo(this, "Tables");

    public static void AddTo(DbContextOptionsBuilder options)
    {
        MeshTransaction.Factory.AddTo(options);
        ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(new TransactionOptionsExtension());
    }

    public void ApplyServices(IServiceCollection services) => services.AddScoped(static provider =>
    {
        var transactions = provider.GetRequiredService<IDbContextTransactionManager>();
        var configured = provider.GetRequiredService<IExecutionStrategy>();
        var factory = provider.GetRequiredService<IExecutionStrategyFactory>();
        var strategy = configured as MeshExecutionStrategy
            ?? new(factory, provider.GetRequiredService<ICurrentDbContext>()) { Configured = configured };
        transactions = transactions is IRelationalConnection own ? new MeshTransactionManager(own, strategy) : transactions;
        return (IRelationalDatabaseFacadeDependencies)CreateDependencies(provider, [transactions, strategy, strategy]);
    });

    public void Validate(IDbContextOptions options)
    {
        // A context with another provider stays usable outside of a key's method.
    }
}
