using Mesh.EntityFrameworkCore.Creation;
using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Adds the outbox to EF Core's internal services. Each context instance gets its own interceptor.</summary>
internal sealed class OutboxOptionsExtension : IDbContextOptionsExtension
{
    public DbContextOptionsExtensionInfo Info => field ??= new MeshExtensionInfo(this, "Outbox");

    public void ApplyServices(IServiceCollection services)
    {
        services.AddSingleton<IConventionSetPlugin, OutboxModel>();
        services.AddSingleton<IInterceptor>(EnsureCreatedInterceptor.Instance);
        services.AddSingleton<ISingletonOptions>(new OutboxBatches.Check(services));
        services.AddSingleton<SkippingTables>();
        services.AddScoped<ICommandBatchPreparer, OutboxBatches>();
        services.AddScoped<OutboxInterceptor>();
        services.AddScoped<IContextOutbox>(provider => provider.GetRequiredService<OutboxInterceptor>().Transactions);
        services.AddScoped<IInterceptor>(provider => provider.GetRequiredService<OutboxInterceptor>().Transactions);
        services.AddScoped<IInterceptor>(provider => provider.GetRequiredService<OutboxInterceptor>());

        // The interceptor comes first, so that it still sees the change tracker of a context that returns to its pool.
        services.Insert(0, ServiceDescriptor.Scoped<IResettableService>(provider => provider.GetRequiredService<OutboxInterceptor>()));
    }

    public void Validate(IDbContextOptions options)
    {
        // A context with another provider stays usable, for example in a unit test. Only Messages() refuses it.
    }
}
