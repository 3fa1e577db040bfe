using System.Collections.Immutable;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;
using Mesh.Membership;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>The known values of a kind, with which clients complete what their users type.</summary>
internal static class KnownValues
{
    /// <summary>Most values in one answer, so that they fit into a frame.</summary>
    public const int Most = 64;

    private const int LongestValue = 128;

    /// <summary>Returns the values that start with the request's prefix, sorted; none for an unknown kind.</summary>
    public static async Task<ImmutableArray<string>> OfAsync(ValuesRequest request, IServiceProvider services, CancellationToken cancellation) =>
    [
        .. (request.Kind == ValueKinds.Method ? await MethodsAsync(request.Service, services, cancellation) : All(request.Kind, services))
            .Where(value => value.Length <= LongestValue && value.StartsWith(request.Prefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Take(Most),
    ];

    private static async Task<IEnumerable<string>> MethodsAsync(string? service, IServiceProvider services, CancellationToken cancellation)
    {
        if (service is null || !ViewOf(services).Services.TryGetValue(service, out var offered))
        {
            return [];
        }

        var here = services.GetRequiredService<IMeshState>().NodeName;
        var node = offered.Members.Where(member => member.HasMethodsOf(service)).Select(member => member.Name)
            .OrderByDescending(name => name == here).FirstOrDefault();
        if (node is null)
        {
            return [];
        }

        var answer = await services.GetRequiredService<INodeQueryClient>()
            .AskAsync(node, NodeQueryKinds.MethodsToComplete, new(service), cancellation);
        return answer.Value?.Methods.Select(method => method.Names[0]) ?? [];
    }

    private static IEnumerable<string> All(string kind, IServiceProvider services) => kind switch
    {
        ValueKinds.Service => ViewOf(services).Services.Keys,
        ValueKinds.Node => ViewOf(services).Members.Select(member => member.Name),
        ValueKinds.Address => ViewOf(services).Members.Select(member => $"{member.Address.Host}:{member.Address.Port}"),
        _ => ModuleCommands.GetAdded(services).SelectMany(command => command.GetValues(kind)),
    };

    private static MeshView ViewOf(IServiceProvider services) => services.GetRequiredService<IMeshState>().View;
}
