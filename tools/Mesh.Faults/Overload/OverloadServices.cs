using Mesh.Faults.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Faults.Overload;

/// <summary>Records that a call has begun, and waits.</summary>
[MeshService(OverloadServices.Name)]
internal interface IWaitingWork
{
    ValueTask Run(int number, int milliseconds, CancellationToken cancellationToken = default);
}

/// <summary>Registers the services of all overload cases.</summary>
internal static class OverloadServices
{
    /// <summary>The variable with the number of the replica. Without it, a node does not offer these services.</summary>
    internal const string Variable = "FAULTS_OVERLOAD";

    /// <summary>The name under which all runs are recorded.</summary>
    internal const string Name = "waiting-work";

    /// <summary>The only replica with the stateless services. Further replicas would take the excess.</summary>
    private const int StatelessReplica = 2;

    internal static IEnumerable<WaitingService> References => OverloadCase.All.Select(one => one.Service.Reference).Distinct();

    private static IEnumerable<WaitingService> All => OverloadCase.All.Select(one => one.Service).Concat(References);

    private static string? Replica => Environment.GetEnvironmentVariable(Variable);

    internal static IServiceCollection AddOverloadDriver(this IServiceCollection services) =>
        Replica == "1" ? services.AddHostedService<OverloadDriver>() : services;

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Replica is null)
        {
            return;
        }

        foreach (var service in All)
        {
            if (service.IsStored)
            {
                mesh.AddService<IWaitingWork, StoredService>(service.Name);
            }
            else if (Replica == $"{StatelessReplica}")
            {
                mesh.AddService<IWaitingWork, StatelessService>(service.Name);
            }
        }
    }

    /// <summary>Returns the HOCON lines that lower the concurrency of some of a replica's services.</summary>
    internal static IEnumerable<string> GetSettings(int replica) => All
        .Where(service => replica == StatelessReplica && !service.IsStored && service.Concurrency != WaitingService.DefaultConcurrency)
        .Select(service => $"mesh.services.{service.Name}.concurrency = {service.Concurrency}");

    private static Task WaitAsync(int number, int milliseconds, CancellationToken cancellationToken)
    {
        BacklogServices.RecordRun(Name, number);
        return Task.Delay(milliseconds, cancellationToken);
    }

    private sealed class StatelessService : IWaitingWork
    {
        public ValueTask Run(int number, int milliseconds, CancellationToken cancellationToken) =>
            new(WaitAsync(number, milliseconds, cancellationToken));
    }

    private sealed class StoredService(IState<StoredCount> state) : IWaitingWork
    {
        public async ValueTask Run(int number, int milliseconds, CancellationToken cancellationToken)
        {
            await WaitAsync(number, milliseconds, cancellationToken);
            state.Value = new() { Value = state.Value.Value + 1 };
        }
    }
}
