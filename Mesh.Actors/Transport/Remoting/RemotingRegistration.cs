using Mesh.Remoting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>Registers what Mesh's transport for Akka.Remote needs.</summary>
internal static class RemotingRegistration
{
    public static void AddRemoting(this IServiceCollection services, int maxConnections)
    {
        services.AddSingleton(provider => new DroppedMessages(CreateLog(provider), provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton(provider =>
        {
            var plane = provider.GetRequiredService<DataPlane>();
            return new RemotingSetup(plane.Identity, maxConnections, CreateLog(provider))
            {
                Disputes = plane.Disputes,
                Ports = provider.GetService<HeldPorts>(),
                Dropped = provider.GetRequiredService<DroppedMessages>(),
            };
        });
    }

    private static ILogger CreateLog(IServiceProvider provider) => provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh");
}
