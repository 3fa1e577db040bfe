using Mesh.Background;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Support;

/// <summary>Creates typed services that run without a node. They cannot call other services.</summary>
internal static class TestServices
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);
    private static readonly RequestLimits Limits = TestOptions.Of().Requests;

    /// <summary>Adds what the built-in constructor parameters need.</summary>
    public static IServiceCollection AddCallServices(this IServiceCollection services) =>
        services.AddScoped<RequestScope>().AddSingleton(_ => CreatePublisher(CreateNode(TimeProvider.System)));

    public static TypedService Create(
        ServiceClass service, IServiceProvider provider, int maxReplyBytes, TimeProvider clock, HotReloadGuard? hotReload = null)
    {
        var node = CreateNode(clock);
        var check = new CallCheck(service, ContextTypes.None, new(node), node.Name) { HotReload = hotReload ?? HotReloadGuard.Shared };
        return new(service, CreateInstances(service, provider, clock), check, maxReplyBytes, clock, node);
    }

    public static ServiceInstances CreateInstances(ServiceClass service, IServiceProvider provider, TimeProvider clock)
    {
        var node = CreateNode(clock);
        var listeners = new Listeners((_, _, _, _, _) => throw CreateNoNodeError(), Deadline, node, new());
        var client = new TypedClient(null!, Deadline, clock)
        {
            Topics = new TopicClient(listeners, CreatePublisher(node), CallPipeline.Empty, ContractJson.Options),
            SendQuery = (_, _, _, _) => throw CreateNoNodeError(),
            ReadJob = (_, _, _, _) => throw CreateNoNodeError(),
            EndJob = (_, _, _, _) => throw CreateNoNodeError(),
            SendMessages = (_, _, _, _) => throw CreateNoNodeError(),
        };
        return new(service, provider, client, clock, node.Log);
    }

    /// <summary>Creates the publisher of a node that has no transient topic.</summary>
    public static TransientPublisher CreatePublisher(NodeContext node) =>
        new(new([], () => MeshView.Empty), (_, _, _, _, _) => throw CreateNoNodeError(), Limits, node, new(), id: 1);

    private static NodeContext CreateNode(TimeProvider clock) => new("node1", clock, NullLogger.Instance);

    private static NotSupportedException CreateNoNodeError() => new("This test has no node that could send a request.");
}
