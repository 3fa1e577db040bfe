using System.Globalization;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Identifies a version of a service's stored types, and tells which of two versions may be newer. Each node publishes its version in a role, so that a
/// node can tell whether another node needs the members that it does not know.
/// </summary>
/// <param name="Built">When the type's assembly was built, in minutes since 1970; 0 if that is not known.</param>
/// <param name="Members">A hash of the names of all members, including the members of nested objects.</param>
internal readonly record struct StateVersion(long Built, uint Members)
{
    /// <summary>Returns the version of a type in this process.</summary>
    /// <param name="state">The type.</param>
    /// <param name="json">The JSON options for the state; null for the default.</param>
    /// <param name="entries">The value types of the service's collections; null for none.</param>
    public static StateVersion Compute(Type state, JsonSerializerOptions? json = null, IEnumerable<Type>? entries = null)
    {
        Type[] types = [state, .. entries ?? []];
        var (names, visited) = (new StringBuilder(), new HashSet<Type>());
        try
        {
            foreach (var type in types)
            {
                AddNames(JsonMembers.TypeOf(json ?? ContractJson.Options, type), names, visited);
            }
        }
        catch (Exception exception) when (exception is NotSupportedException or InvalidOperationException)
        {
            // The validation of the type reports the error, and the node does not start.
        }

        return new(types.Max(GetBuildTime), XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(names.ToString())));
    }

    /// <summary>Parses the result of <see cref="ToString"/>; null if the text is invalid.</summary>
    public static StateVersion? Parse(string text) => text.Split('-') is [var built, var members]
        && long.TryParse(built, NumberStyles.None, CultureInfo.InvariantCulture, out var minutes)
        && uint.TryParse(members, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hash) ? new(minutes, hash) : null;

    /// <summary>Whether this version may have members that another version does not have yet.</summary>
    public bool MayFollow(StateVersion other) => Members != other.Members && Built >= other.Built;

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Built}-{Members:x8}");

    private static void AddNames(JsonTypeInfo type, StringBuilder names, HashSet<Type> visited)
    {
        if (!visited.Add(type.Type))
        {
            return;
        }

        if (type.ElementType is { } element)
        {
            AddNames(JsonMembers.TypeOf(type.Options, element), names, visited);
        }

        foreach (var member in type.Properties.OrderBy(member => member.Name, StringComparer.Ordinal))
        {
            names.Append(member.Name).Append(',');
            AddNames(JsonMembers.TypeOf(type.Options, member.PropertyType), names, visited);
        }

        names.Append(';');
        foreach (var derived in type.PolymorphismOptions?.DerivedTypes ?? [])
        {
            AddNames(type.Options.GetTypeInfo(derived.DerivedType), names, visited);
        }
    }

    private static long GetBuildTime(Type type)
    {
        var file = type.Assembly.Location is { Length: > 0 } own ? own : Environment.ProcessPath; // one file may have all assemblies
        return File.Exists(file) ? new DateTimeOffset(File.GetLastWriteTimeUtc(file)).ToUnixTimeSeconds() / 60 : 0;
    }
}
