using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>
/// The last argument of a call, such as <c>"$defaults":["dryRun"]</c>. It lists the arguments that have the caller's default values, so
/// that a node without those parameters may run the call. A stored format. Pure.
/// </summary>
/// <remarks>
/// In JSON without the list, exactly the null arguments have their defaults. In the format of a contract, the list is the last pair of
/// <see cref="ByteParts"/>, and its value is JSON too. The list is no part of a call's identity, so each hash of a call leaves it out.
/// </remarks>
internal static class DefaultArguments
{
    public static ReadOnlySpan<byte> Name => "$defaults"u8;

    /// <summary>What precedes the list in a JSON object.</summary>
    public static ReadOnlySpan<byte> JsonPrefix => ",\"$defaults\":"u8;

    /// <summary>Writes the list as a JSON array.</summary>
    /// <param name="output">Receives the list.</param>
    /// <param name="parameters">The parameters of the method.</param>
    /// <param name="arguments">The arguments by position.</param>
    public static void WriteList(JsonScratch output, ReadOnlySpan<ContractParameter> parameters, object?[] arguments)
    {
        output.Append('[');
        var isFirst = true;
        foreach (var parameter in parameters)
        {
            if (parameter.IsDefault(arguments[parameter.Position]))
            {
                output.Append(isFirst ? "\""u8 : ",\""u8);
                output.Append(parameter.EncodedName.EncodedUtf8Bytes);
                output.Append('"');
                isFirst = false;
            }
        }

        output.Append(']');
    }

    /// <summary>Returns the names in a list. An invalid list has none.</summary>
    public static string[] ReadList(ReadOnlySpan<byte> list)
    {
        try
        {
            return JsonSerializer.Deserialize<string[]>(list) ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    /// <summary>Returns where the list begins that ends a JSON object, including its prefix; -1 if there is none.</summary>
    public static int FindStart(ReadOnlySpan<byte> json)
    {
        if (!json.EndsWith("]}"u8) || json.LastIndexOf((byte)'[') is not (> 0 and var bracket))
        {
            return -1;
        }

        // With an earlier closing bracket, the list would be a member inside an argument.
        var isLast = json[..bracket].EndsWith(JsonPrefix) && !json[bracket..^2].Contains((byte)']');
        return isLast ? bracket - JsonPrefix.Length : -1;
    }

    /// <summary>Returns a JSON object of arguments without the list.</summary>
    public static ReadOnlySpan<byte> Remove(ReadOnlySpan<byte> json) =>
        FindStart(json) is >= 0 and var start ? (byte[])[.. json[..start], (byte)'}'] : json;

    /// <summary>Returns the payload of a request without the list.</summary>
    public static ReadOnlySpan<byte> RemoveFromCall(ReadOnlySpan<byte> payload)
    {
        if (!TypedCall.TryRead(payload, out _, out var format, out var rest))
        {
            return payload;
        }

        if (format.IsEmpty)
        {
            return Remove(payload);
        }

        for (var end = payload.Length - rest.Length; ByteParts.TryTake(ref rest, out var name); end = payload.Length - rest.Length)
        {
            if (ByteParts.TryTake(ref rest, out _) && rest.IsEmpty && name.SequenceEqual(Name))
            {
                return payload[..end];
            }
        }

        return payload;
    }
}
