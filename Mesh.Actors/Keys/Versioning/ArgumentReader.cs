using System.Text;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Reads a call's arguments, and finds those that the method would lose because it has no parameter for them.</summary>
internal static class ArgumentReader
{
    private static readonly object Missing = new();

    /// <summary>Returns the arguments of the C# method by position; null if they are invalid.</summary>
    /// <param name="method">The method.</param>
    /// <param name="json">A JSON object, or empty.</param>
    /// <param name="error">Why the arguments are invalid; null if they are valid.</param>
    public static object?[]? Read(ContractMethod method, ReadOnlySpan<byte> json, out string? error) =>
        Read(method, json, out error, out _, out _);

    /// <inheritdoc cref="Read(ContractMethod, ReadOnlySpan{byte}, out string?)"/>
    /// <param name="method">The method.</param>
    /// <param name="json">A JSON object, or empty.</param>
    /// <param name="error">Why the arguments are invalid; null if they are valid.</param>
    /// <param name="isExactMatch">Whether the JSON is known to have exactly the members that this build writes.</param>
    /// <param name="lost">The first argument that has no parameter, and differs from the caller's default; null if there is none.</param>
    public static object?[]? Read(
        ContractMethod method, ReadOnlySpan<byte> json, out string? error, out bool isExactMatch, out string? lost)
    {
        lost = null;
        var arguments = CreateArgumentArray(method);
        isExactMatch = method.Arguments.TryRead(json, arguments);
        if (isExactMatch)
        {
            error = null;
            return arguments;
        }

        MarkMissing(method, arguments);
        error = json.IsEmpty ? null : ReadMembers(method, json, arguments, out lost);
        return error is null ? ApplyDefaults(method, arguments, out error) : null;
    }

    /// <inheritdoc cref="Read(ContractMethod, ReadOnlySpan{byte}, out string?)"/>
    /// <param name="method">The method.</param>
    /// <param name="parts">Names and values in the format of the contract, as <see cref="ByteParts"/>.</param>
    /// <param name="error">Why the arguments are invalid; null if they are valid.</param>
    /// <param name="lost">The first argument that has no parameter, and differs from the caller's default; null if there is none.</param>
    public static object?[]? ReadFormatted(ContractMethod method, ReadOnlyMemory<byte> parts, out string? error, out string? lost)
    {
        var arguments = CreateArgumentArray(method);
        MarkMissing(method, arguments);
        error = ReadParts(method, parts, arguments, out lost);
        return error is null ? ApplyDefaults(method, arguments, out error) : null;
    }

    private static object?[] CreateArgumentArray(ContractMethod method) =>
        new object?[method.Parameters.Length + (method.Cancellation < 0 ? 0 : 1)];

    private static void MarkMissing(ContractMethod method, object?[] arguments)
    {
        foreach (var parameter in method.Parameters)
        {
            arguments[parameter.Position] = Missing;
        }
    }

    /// <summary>Gives the missing arguments their defaults.</summary>
    private static object?[]? ApplyDefaults(ContractMethod method, object?[] arguments, out string? error)
    {
        error = null;
        foreach (var parameter in method.Parameters)
        {
            ref var argument = ref arguments[parameter.Position];
            if (argument == Missing)
            {
                if (parameter.IsRequired)
                {
                    error = $"the argument {parameter.Name} is missing. {method.Name} takes {Describe(method)}.";
                    return null;
                }

                argument = parameter.Default;
            }
            else if (argument is null && !parameter.AllowsNull)
            {
                error = $"the argument {parameter.Name} is null. It must be {Describe(parameter)}.";
                return null;
            }
        }

        return arguments;
    }

    private static string? ReadMembers(ContractMethod method, ReadOnlySpan<byte> json, object?[] arguments, out string? lost)
    {
        lost = null;
        var unknown = default(UnknownArguments);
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
                if (reader.ValueTextEquals(DefaultArguments.Name))
                {
                    reader.Read();
                    var start = (int)reader.TokenStartIndex;
                    reader.Skip();
                    unknown.Defaults = json[start..(int)reader.BytesConsumed];
                }
                else if (Find(method, ref reader, next) is { } parameter)
                {
                    current = parameter;
                    reader.Read();
                    arguments[parameter.Position] = JsonSerializer.Deserialize(ref reader, parameter.Json);
                    current = null;
                }
                else
                {
                    var name = reader.GetString()!;
                    reader.Read();
                    unknown.Add(name, isNull: reader.TokenType == JsonTokenType.Null);
                    reader.Skip();
                }
            }

            reader.Read(); // throws if more follows
            lost = unknown.FindLost(method);
            return null;
        }
        catch (Exception exception) when (InvalidValue.Caused(exception) || (current is null && exception is InvalidOperationException))
        {
            // The reader throws an InvalidOperationException for a name that is not valid Unicode.
            var path = (exception as JsonException)?.Path is { Length: > 1 } inner ? inner[1..] : "";
            return current is null
                ? $"the arguments are not a valid JSON object: {TrimMessage(exception)}"
                : $"the argument {current.Name}{path} cannot be read. {current.Name} must be {Describe(current)}. {TrimMessage(exception)}";
        }
    }

    private static string? ReadParts(ContractMethod method, ReadOnlyMemory<byte> parts, object?[] arguments, out string? lost)
    {
        lost = null;
        var unknown = default(UnknownArguments);
        for (var next = 0; !parts.IsEmpty; next++)
        {
            if (!ByteParts.TryTake(ref parts, out var name) || !ByteParts.TryTake(ref parts, out var value))
            {
                return $"the arguments are truncated in the middle of a value. {method.Name} takes {Describe(method)}.";
            }

            if (name.Span.SequenceEqual(DefaultArguments.Name))
            {
                unknown.Defaults = value.Span;
            }
            else if (Find(method, name.Span, next) is { } parameter)
            {
                try
                {
                    arguments[parameter.Position] = parameter.Formatted!.Read(value);
                }
                catch (FormatException exception)
                {
                    return $"the argument {parameter.Name} cannot be read. It must be {Describe(parameter)}. {exception.ReadMessage()}";
                }
            }
            else
            {
                unknown.Add(Encoding.UTF8.GetString(name.Span), isNull: false);
            }
        }

        lost = unknown.FindLost(method);
        return null;
    }

    /// <summary>Finds a parameter by name. Tries the expected position first, because most callers send the arguments in order.</summary>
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

    private static string TrimMessage(Exception exception) => exception.ReadMessage().Split(" Path:")[0].Split(" LineNumber:")[0];

    private static string Describe(ContractParameter parameter) => $"a value of type {TypeNames.Of(parameter.Type)}";

    private static string Describe(ContractMethod method) => method.Parameters.IsEmpty
        ? "no arguments"
        : string.Join(", ", method.Parameters.Select(parameter => $"{parameter.Name} ({TypeNames.Of(parameter.Type)})"));
}
