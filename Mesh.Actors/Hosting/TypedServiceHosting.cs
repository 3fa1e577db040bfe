using Mesh.Configuration;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Registers what typed services and their callers need.</summary>
internal static class TypedServiceHosting
{
    /// <param name="services">The collection of the host.</param>
    /// <param name="classes">The services that this node offers.</param>
    /// <param name="options">The node's name, deadlines and sizes, and how JSON has the types of contracts.</param>
    internal static void AddTypedServices(this IServiceCollection services, IReadOnlyList<ServiceClass> classes, MeshOptions options)
    {
        var (limits, json) = (options.Requests, options.Json);
        services.AddSingleton(provider => new TypedClient(
            provider.GetRequiredService<MeshClient>(), limits.DefaultDeadline, provider.GetRequiredService<TimeProvider>(), json)
        {
            Listeners = provider.GetRequiredService<Listeners>(),
        });
        services.AddSingleton<IMesh>(provider => provider.GetRequiredService<TypedClient>());
        services.AddScoped<RequestScope>();
        services.AddScoped(provider => provider.GetRequiredService<RequestScope>().Key);
        services.AddSingleton(provider => new TypedServiceSet(classes.Select(service => new TypedService(
            service,
            new ServiceInstances(service, provider, provider.GetRequiredService<TypedClient>(), provider.GetRequiredService<TimeProvider>()),
            limits.MaxPayloadBytes,
            provider.GetRequiredService<TimeProvider>(),
            options.Node.Name)
        {
            Warnings = provider.GetRequiredService<CallWarnings>(),
        }), json));
        services.AddSingleton(provider => new CallWarnings(provider.GetRequiredService<MeshRuntime>().Node));
        services.AddSingleton(provider => new EventTypeCheck(
            classes.Select(service => service.Contract), json, provider.GetRequiredService<MeshRuntime>().Node.Log));
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            return new VersionWatch(
                provider.GetRequiredService<NodeStore>(), runtime.Node, provider.GetRequiredService<CallWarnings>(), () => runtime.State.View);
        });
    }
}
