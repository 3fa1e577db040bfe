using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Applies <see cref="MemberComparison"/> to the arguments of a call.</summary>
internal static class ArgumentComparison
{
    /// <summary>Compares the arguments with the parameters, and their members with their types. Returns null unless the JSON is an object.</summary>
    public static MemberComparison? Compare(ContractMethod method, ReadOnlyMemory<byte> json)
    {
        using var document = MemberComparison.TryParse(json, method.Json);
        if (document?.RootElement is not { ValueKind: JsonValueKind.Object } arguments)
        {
            return null;
        }

        var defaults = arguments.TryGetProperty(DefaultArguments.Name, out var list)
            ? DefaultArguments.ReadList(JsonMarshal.GetRawUtf8Value(list))
            : [];
        return MemberComparison.CompareMembers(
            arguments, ListParameters(method), argument => defaults.Contains(argument.Name), mayOmitOptional: false);
    }

    /// <summary>Compares only the members inside the arguments. Returns null if no member is unknown.</summary>
    /// <param name="method">The method.</param>
    /// <param name="json">The arguments.</param>
    /// <param name="mayOmitOptional">Whether the caller may leave out each member that is not required.</param>
    public static MemberComparison? CompareMembers(ContractMethod method, ReadOnlyMemory<byte> json, bool mayOmitOptional)
    {
        if (method.Parameters.All(parameter => parameter.Json.Kind == JsonTypeInfoKind.None))
        {
            return null;
        }

        try
        {
            using var document = MemberComparison.TryParse(json, method.Json);
            return document?.RootElement is { ValueKind: JsonValueKind.Object } arguments && HasUnknownMember(method, arguments)
                ? MemberComparison.CompareMembers(arguments, ListParameters(method), mayDrop: _ => true, mayOmitOptional)
                : null;
        }
        catch (InvalidOperationException)
        {
            return null; // a name is not valid Unicode, so no version of the type has written it
        }
    }

    private static bool HasUnknownMember(ContractMethod method, JsonElement arguments)
    {
        foreach (var argument in arguments.EnumerateObject())
        {
            foreach (var parameter in method.Parameters)
            {
                if (argument.NameEquals(parameter.Name) && MemberRule.HasUnknown(argument.Value, JsonMembers.TypeOf(method.Json, parameter.Type)))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static IEnumerable<ExpectedMember> ListParameters(ContractMethod method) => method.Parameters.Select(parameter =>
        new ExpectedMember(parameter.Name, JsonMembers.TypeOf(method.Json, parameter.Type), parameter.IsRequired ? MemberNeed.Required : MemberNeed.Optional));
}
