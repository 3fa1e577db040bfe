using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Gateway.Events;
using Mesh.Keys;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Gateway.Hosting;

/// <summary>Checks that everything that <c>MapMeshServices</c> exposes on this node has an <see cref="AccessRule"/>.</summary>
/// <remarks>
/// The check runs when ASP.NET Core builds the endpoint, because only then are all conventions known. The authorization middleware builds
/// all endpoints at startup.
/// </remarks>
internal static class ExposureCheck
{
    /// <exception cref="MeshConfigurationException">A method, a query or a topic has no access rule.</exception>
    public static void ThrowIfUnguarded(IServiceProvider host, string prefix, ExposedTopics topics)
    {
        // A build tool serves no requests, and may lack what the filters need.
        if (RunningProgram.Current.IsBuildTool || host.GetService<CallPipeline>()?.Incoming is not null)
        {
            return;
        }

        var unguarded = host.GetRequiredService<TypedServiceSet>().All.SelectMany(service => FindUnguarded(service.Class))
            .Concat(topics.Attributes.Where(topic => !AccessRule.IsDeclared(topic.Value)).Select(topic => $"the topic '{topic.Key}'"))
            .Order(StringComparer.Ordinal)
            .ToArray();
        if (unguarded.Length > 0)
        {
            throw new MeshConfigurationException(
                [$"MapMeshServices(\"{prefix}\") would let every user use every key of {string.Join("; ", unguarded)}. {AccessRule.Remedy}"]);
        }
    }

    /// <param name="topics">The attributes of the event types, by the names of their topics.</param>
    /// <exception cref="MeshConfigurationException">An authorization attribute of an event type can have no effect.</exception>
    public static void ThrowIfAuthorizationIsIgnored(IEnumerable<KeyValuePair<string, ImmutableArray<object>>> topics)
    {
        var findings = new List<string>();
        foreach (var (topic, attributes) in topics)
        {
            findings.AddRange(AttributePolicy.FindMvcFilters(attributes, $"the event type of '{topic}'"));
            if (attributes.OfType<IAllowAnonymous>().Any()
                && EventTypeCatalog.Attributes.GetValueOrDefault(topic, []).Except(attributes).Any(AttributePolicy.Restricts))
            {
                findings.Add(
                    $"[AllowAnonymous] on the event type of '{topic}' overrides [Authorize] on a derived type. Remove [AllowAnonymous], or "
                    + "publish the restricted events to another topic.");
            }
        }

        if (findings.Count > 0)
        {
            throw new MeshConfigurationException([.. findings.Select(finding => $"Cannot expose a topic: {finding}")]);
        }
    }

    private static IEnumerable<string> FindUnguarded(ServiceClass service)
    {
        if (service.Fake is not null)
        {
            yield break; // a fake lacks the attributes of the class that it replaces
        }

        var methods = service.Contract.Methods
            .Where(method => !method.IsInternal && !AccessRule.IsDeclared(service.GetAttributes(method)))
            .Select(method => method.Name)
            .ToArray();
        if (methods.Length > 0)
        {
            yield return $"the service '{service.Contract.Name}' ({string.Join(", ", methods)})";
        }

        object[] ofQueries =
            [.. service.Contract.Type.GetCustomAttributes(inherit: false), .. service.Type.GetCustomAttributes(inherit: true), .. service.Restrictions];
        if (ofQueries.OfType<AllowHttpQueriesAttribute>().Any() && !AccessRule.IsDeclared(ofQueries))
        {
            yield return $"the queries of '{service.Contract.Name}', which need an attribute on the class";
        }
    }
}
