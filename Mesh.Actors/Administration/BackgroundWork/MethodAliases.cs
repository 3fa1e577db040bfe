using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Translates the C# name of a method into the names that its messages show. Pure.</summary>
internal static class MethodAliases
{
    /// <summary>Returns nothing for a name that messages already use, so that it never selects a second method.</summary>
    public static string[] Find(string name, ServiceContract contract) =>
        contract.Methods.Any(method => method.Names.Contains(name))
            ? []
            : [.. contract.Methods.Where(method => method.Info.Name == name).SelectMany(GetNames)];

    private static IEnumerable<string> GetNames(ContractMethod method) =>
        method.On is { } handler ? method.Names.Add(EventMethod.NameOf(handler.Topic.Name)) : method.Names;
}
