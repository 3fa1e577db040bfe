using System.Globalization;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>
/// Identifies a version of a state's type, and which of two may be newer. Nodes publish it in a role, so that others know whether some node
/// needs the members that they don't have.
/// </summary>
/// <param name="Built">When its assembly was built, in minutes since 1970; 0 if that is not known.</param>
/// <param name="Members">A hash of the names of all members, also of those of objects in it.</param>
internal readonly record struct StateVersion(long Built, uint Members)
{
    /// <summary>Returns the version of a type in this process.</summary>
    /// <param name="state">The type.</param>
    /// <param name="json">How it is stored; null for the default.</param>
    public static StateVersion Of(Type state, JsonSerializerOptions? json = null)
    {
        var (names, known) = (new StringBuilder(), new HashSet<Type>());
        try
        {
            AddNames(JsonMembers.TypeOf(json ?? ContractJson.Options, state), names, known);
        }
        catch (Exception fault) when (fault is NotSupportedException or InvalidOperationException)
        {
            // The check of the type says what is wrong, and the node does not start.
        }

        return new(BuildTimeOf(state), XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(names.ToString())));
    }

    /// <summary>Reads what <see cref="ToString"/> has written; null if it is none.</summary>
    public static StateVersion? Parse(string text) => text.Split('-') is [var built, var members]
        && long.TryParse(built, NumberStyles.None, CultureInfo.InvariantCulture, out var minutes)
        && uint.TryParse(members, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hash) ? new(minutes, hash) : null;

    /// <summary>Whether it may have members that another version does not have yet.</summary>
    public bool MayFollow(StateVersion other) => Members != other.Members && Built >= other.Built;

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Built}-{Members:x8}");

    private static void AddNames(JsonTypeInfo type, StringBuilder names, HashSet<Type> known)
    {
        if (!known.Add(type.Type))
        {
            return;
        }

        if (type.ElementType is { } element)
        {
            AddNames(JsonMembers.TypeOf(type.Options, element), names, known);
        }

        foreach (var member in type.Properties.OrderBy(member => member.Name, StringComparer.Ordinal))
        {
            names.Append(member.Name).Append(',');
            AddNames(JsonMembers.TypeOf(type.Options, member.PropertyType), names, known);
        }

        names.Append(';');
        foreach (var derived in type.PolymorphismOptions?.DerivedTypes ?? [])
        {
            AddNames(type.Options.GetTypeInfo(derived.DerivedType), names, known);
        }
    }

    private static long BuildTimeOf(Type type)
    {
        var file = type.Assembly.Location is { Length: > 0 } own ? own : Environment.ProcessPath; // one file may have all assemblies
        return File.Exists(file) ? new DateTimeOffset(File.GetLastWriteTimeUtc(file)).ToUnixTimeSeconds() / 60 : 0;
    }
}
