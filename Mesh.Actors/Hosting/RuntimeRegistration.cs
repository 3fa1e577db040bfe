using System.Net;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Registers the <see cref="MeshRuntime"/>, and those of its parts that the subjects take from the container.</summary>
internal static class RuntimeRegistration
{
    public static void AddRuntime(this IServiceCollection services, MeshOptions options)
    {
        services.AddSingleton(provider => options.Node.IsReplica && provider.GetService<HeldPorts>() is { } ports
            ? ReplicaHosting.ChoosePorts(options, ports)
            : FormerCluster.Judge(options, () => FormerCluster.ConnectionsOfThisMachine(options.Node)));
        services.AddSingleton(options.Requests);
        services.AddSingleton(options.Drain);
        services.AddSingleton<MeshRuntime>();
        AddPart(runtime => runtime.Node);
        AddPart(runtime => runtime.Services);
        AddPart(runtime => runtime.Plane);
        AddPart(runtime => runtime.Links);
        AddPart(runtime => runtime.Router);
        AddPart(runtime => runtime.Router.Start);
        AddPart(runtime => runtime.Router.Decisions);
        AddPart(runtime => runtime.Queries);
        AddPart(runtime => runtime.ManagedNode);
        AddPart(runtime => runtime.ManagedNode.Drain);
        AddPart(runtime => new MeshClient(runtime.Router));
        AddPart<IMeshState>(runtime => runtime.State);
        AddPart<INodeExit>(runtime => runtime.Lifecycle);
        AddPart<Func<MeshView>>(runtime => () => runtime.State.View);
        services.AddSingleton(provider => CreateSocket(provider, options));

        void AddPart<T>(Func<MeshRuntime, T> getPart)
            where T : class => services.AddSingleton(provider => getPart(provider.GetRequiredService<MeshRuntime>()));
    }

    private static DataPlaneSocket CreateSocket(IServiceProvider provider, MeshOptions options)
    {
        provider.GetService<PortGuard>()?.Check(); // before the first port is taken
        var ports = provider.GetService<HeldPorts>();
        foreach (var port in ListeningPort.Of(options))
        {
            ports?.Hold(port.EndPoint);
        }

        var node = provider.GetRequiredService<MeshOptions>().Node; // a replica may have chosen another port
        return new(new IPEndPoint(IPAddress.Parse(node.BindHostname), node.DataPort), ports);
    }
}
