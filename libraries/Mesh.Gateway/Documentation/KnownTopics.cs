using Mesh.Gateway.Events;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Gateway.Documentation;

/// <summary>Finds the topics whose types a node knows. What a service publishes shows only in its code, so not all are found.</summary>
internal static class KnownTopics
{
    /// <summary>
    /// Returns, by their names, the topics that methods take, and those that types name in the assemblies of contracts and services.
    /// </summary>
    internal static IEnumerable<Topic> Of(TypedServiceSet services)
    {
        var contracts = services.Contracts;
        var taken = contracts.SelectMany(contract => contract.Methods).Select(method => method.On?.Topic);
        var named = contracts
            .SelectMany(contract => new[] { contract.Type.Assembly, services.Find(contract.Name)!.Class.Type.Assembly })
            .Distinct()
            .SelectMany(EventTypeCatalog.GetTypes)
            .Where(type => !type.ContainsGenericParameters && type.IsDefined(typeof(MeshTopicAttribute), inherit: false))
            .OrderBy(type => type.FullName, StringComparer.Ordinal)
            .Select(type => Topic.Read(type, services.Json).Topic);
        return taken.Concat(named).OfType<Topic>().DistinctBy(topic => topic.Name).OrderBy(topic => topic.Name, StringComparer.Ordinal);
    }
}
