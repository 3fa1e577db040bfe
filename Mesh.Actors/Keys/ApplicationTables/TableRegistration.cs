using Mesh.Membership;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>Registers the components that lend connections to the methods that use the application's tables.</summary>
internal static class TableRegistration
{
    public static void AddApplicationTables(this IServiceCollection services)
    {
        services.AddSingleton(CreateBudget);
        services.AddSingleton<SharedConnections>();
        services.AddScoped<DataSourceSession>();
    }

    private static ConnectionBudget CreateBudget(IServiceProvider provider)
    {
        var configured = provider.GetRequiredService<KeySettings>().BackgroundConnections;
        var connection = provider.GetRequiredService<StoreConnection>();
        var getView = provider.GetRequiredService<Func<MeshView>>();
        return new(poolSize => configured ?? ConnectionBudget.GetDefaultLimit(
            poolSize,
            connection.IsOpen ? connection.Store.ApplicationTables?.ServerConnections : null,
            getView().Members.Count(static member => member.StoresState),
            connection.IsOpen ? connection.Store.ApplicationTables?.RemainingConnections : null))
        {
            Log = provider.GetRequiredService<NodeContext>().ThrottledLog,
            CountsWholeTurns = configured is not null,
        };
    }
}
