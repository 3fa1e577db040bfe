using System.Text;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Invoking;

/// <summary>Reads a call's arguments. Those that the method has no parameter for are ignored: newer callers may send more.</summary>
internal static class ArgumentReader
{
    private static readonly object Missing = new();

    /// <summary>Returns the arguments of the method in C#, by position; null with a sentence that says what is wrong.</summary>
    /// <param name="method">The method.</param>
    /// <param name="json">A JSON object, or nothing.</param>
    /// <param name="fault">The sentence.</param>
    public static object?[]? Read(ContractMethod method, ReadOnlySpan<byte> json, out string? fault) =>
        Read(method, json, out fault, out _);

    /// <inheritdoc cref="Read(ContractMethod, ReadOnlySpan{byte}, out string?)"/>
    /// <param name="method">The method.</param>
    /// <param name="json">A JSON object, or nothing.</param>
    /// <param name="fault">The sentence.</param>
    /// <param name="isExactMatch">Whether the JSON is known to have exactly the members that this build writes.</param>
    public static object?[]? Read(ContractMethod method, ReadOnlySpan<byte> json, out string? fault, out bool isExactMatch)
    {
        var arguments = RoomFor(method);
        isExactMatch = method.Arguments.TryRead(json, arguments);
        if (isExactMatch)
        {
            fault = null;
            return arguments;
        }

        MarkMissing(method, arguments);
        fault = json.IsEmpty ? null : ReadMembers(method, json, arguments);
        return fault is null ? Complete(method, arguments, out fault) : null;
    }

    /// <inheritdoc cref="Read(ContractMethod, ReadOnlySpan{byte}, out string?)"/>
    /// <param name="method">The method.</param>
    /// <param name="parts">Names and values in the format of the contract, as <see cref="ByteParts"/>.</param>
    /// <param name="fault">The sentence.</param>
    public static object?[]? ReadFormatted(ContractMethod method, ReadOnlyMemory<byte> parts, out string? fault)
    {
        var arguments = RoomFor(method);
        MarkMissing(method, arguments);
        fault = ReadParts(method, parts, arguments);
        return fault is null ? Complete(method, arguments, out fault) : null;
    }

    private static object?[] RoomFor(ContractMethod method) => new object?[method.Parameters.Length + (method.Cancellation < 0 ? 0 : 1)];

    private static void MarkMissing(ContractMethod method, object?[] arguments)
    {
        foreach (var parameter in method.Parameters)
        {
            arguments[parameter.Position] = Missing;
        }
    }

    /// <summary>Gives the missing arguments their defaults.</summary>
    private static object?[]? Complete(ContractMethod method, object?[] arguments, out string? fault)
    {
        fault = null;
        foreach (var parameter in method.Parameters)
        {
            ref var argument = ref arguments[parameter.Position];
            if (argument == Missing)
            {
                if (parameter.IsRequired)
                {
                    fault = $"the argument {parameter.Name} is missing. {method.Name} takes {Describe(method)}.";
                    return null;
                }

                argument = parameter.Default;
            }
            else if (argument is null && !parameter.AllowsNull)
            {
                fault = $"the argument {parameter.Name} is null. It must be {Describe(parameter)}.";
                return null;
            }
        }

        return arguments;
    }

    private static string? ReadMembers(ContractMethod method, ReadOnlySpan<byte> json, object?[] arguments)
    {
        var options = method.Json.Reading();
        var reader = new Utf8JsonReader(json, new JsonReaderOptions
        {
            MaxDepth = options.MaxDepth,
            AllowTrailingCommas = options.AllowTrailingCommas,
            CommentHandling = options.CommentHandling,
        });
        ContractParameter? current = null;
        try
        {
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            {
                return $"the arguments must be a JSON object. {method.Name} takes {Describe(method)}.";
            }

            for (var next = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName; next++)
            {
                current = Find(method, ref reader, next);
                reader.Read();
                if (current is null)
                {
                    reader.Skip();
                }
                else
                {
                    arguments[current.Position] = current.Reader.Read(ref reader);
                    current = null;
                }
            }

            reader.Read(); // throws if more follows
            return null;
        }
        catch (Exception fault) when (InvalidValue.Caused(fault) || (current is null && fault is InvalidOperationException))
        {
            // The reader throws an InvalidOperationException for a name that is not valid Unicode.
            var path = (fault as JsonException)?.Path is { Length: > 1 } inner ? inner[1..] : "";
            return current is null
                ? $"the arguments are not a valid JSON object: {Brief(fault)}"
                : $"the argument {current.Name}{path} cannot be read. {current.Name} must be {Describe(current)}. {Brief(fault)}";
        }
    }

    private static string? ReadParts(ContractMethod method, ReadOnlyMemory<byte> parts, object?[] arguments)
    {
        for (var next = 0; !parts.IsEmpty; next++)
        {
            if (!ByteParts.TryTake(ref parts, out var name) || !ByteParts.TryTake(ref parts, out var value))
            {
                return $"the arguments are truncated in the middle of a value. {method.Name} takes {Describe(method)}.";
            }

            if (Find(method, name.Span, next) is { } parameter)
            {
                try
                {
                    arguments[parameter.Position] = parameter.Formatted!.Read(value);
                }
                catch (FormatException fault)
                {
                    return $"the argument {parameter.Name} cannot be read. It must be {Describe(parameter)}. {fault.Message}";
                }
            }
        }

        return null;
    }

    /// <summary>Most callers send the parameters in their order.</summary>
    private static ContractParameter? Find(ContractMethod method, ReadOnlySpan<byte> name, int expected)
    {
        var all = method.Parameters;
        if (expected < all.Length && name.SequenceEqual(all[expected].NameBytes.Span))
        {
            return all[expected];
        }

        return Find(method, Encoding.UTF8.GetString(name));
    }

    /// <inheritdoc cref="Find(ContractMethod, ReadOnlySpan{byte}, int)"/>
    private static ContractParameter? Find(ContractMethod method, ref Utf8JsonReader reader, int expected)
    {
        var all = method.Parameters;
        if (expected < all.Length && reader.ValueTextEquals(all[expected].Name))
        {
            return all[expected];
        }

        return Find(method, reader.GetString()!);
    }

    private static ContractParameter? Find(ContractMethod method, string name) =>
        method.Parameters.FirstOrDefault(parameter => string.Equals(parameter.Name, name, StringComparison.OrdinalIgnoreCase));

    private static string Brief(Exception fault) => fault.Message.Split(" Path:")[0].Split(" LineNumber:")[0];

    private static string Describe(ContractParameter parameter) => $"a value of type {TypeNames.Of(parameter.Type)}";

    private static string Describe(ContractMethod method) => method.Parameters.IsEmpty
        ? "no arguments"
        : string.Join(", ", method.Parameters.Select(parameter => $"{parameter.Name} ({TypeNames.Of(parameter.Type)})"));
}
