using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.TestKit.Nodes;

/// <summary>Tracks which hosted service a node is starting, so that a timeout can name it. Thread-safe.</summary>
internal sealed class StartProgress
{
    private volatile IHostedService? _starting;

    /// <summary>Puts a marker before each hosted service. The host starts its services one at a time, in the order of registration.</summary>
    public void Track(IServiceCollection services)
    {
        for (var index = services.Count - 1; index >= 0; index--)
        {
            if (services[index] is { IsKeyedService: false } service && service.ServiceType == typeof(IHostedService))
            {
                services.Insert(index, ServiceDescriptor.Singleton<IHostedService>(provider => new Marker(this, provider)));
            }
        }
    }

    /// <summary>Describes what the start is waiting for.</summary>
    public string Describe() => _starting switch
    {
        null => "the constructors and StartingAsync methods of its hosted services",
        ServiceStartup { ServiceBeingCreated: { Length: > 0 } service } => $"the constructor or the startup code of the service '{service}'",
        var hosted => $"the hosted service {hosted.GetType().FullName} to start",
    };

    private sealed class Marker(StartProgress progress, IServiceProvider provider) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            progress._starting = provider.GetServices<IHostedService>().SkipWhile(service => service != this).ElementAt(1);
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
