using System.Collections.Immutable;
using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>The arguments of a method as one JSON object, by their <see cref="JsonCodec"/>s where each has one. Thread-safe.</summary>
internal sealed class ArgumentsJson(ImmutableArray<ContractParameter> parameters)
{
    private readonly Lazy<Argument[]?> _compiled = new(() => Compile(parameters));

    /// <summary>Returns a call with its arguments.</summary>
    /// <param name="head">What precedes the arguments in the payload.</param>
    /// <param name="arguments">The arguments of the method in C#, by position.</param>
    /// <exception cref="ArgumentException">JSON has no place for something in them; says for what.</exception>
    public byte[] Write(ReadOnlySpan<byte> head, object?[] arguments)
    {
        var scratch = JsonScratch.Rent();
        scratch.Append(head);
        if (!TryWrite(scratch, arguments))
        {
            scratch.Clear();
            scratch.Append(head);
            Serialize(scratch, arguments);
        }

        if (NeedsDefaultList(arguments))
        {
            scratch.Append(DefaultArguments.JsonPrefix);
            DefaultArguments.WriteList(scratch, parameters.AsSpan(), arguments);
        }

        scratch.Append('}');
        return scratch.Return();
    }

    /// <summary>
    /// Reads what <see cref="Write"/> has written with the same types; false for any other JSON, and for a null that is not allowed.
    /// </summary>
    /// <param name="json">The JSON.</param>
    /// <param name="arguments">Gets the arguments by position.</param>
    public bool TryRead(ReadOnlySpan<byte> json, object?[] arguments)
    {
        if (_compiled.Value is not { } compiled)
        {
            return false;
        }

        try
        {
            var input = new JsonCursor(json);
            input.Expect('{');
            foreach (var (parameter, name, codec) in compiled)
            {
                input.Expect(name);
                if ((arguments[parameter.Position] = codec.ReadBoxed(ref input)) is null && !parameter.AllowsNull)
                {
                    return false;
                }
            }

            return input.TryTake('}') ? input.IsComplete : DefaultArguments.FindStart(input.Rest) == 0;
        }
        catch (Exception)
        {
            return false; // the serializer says where the fault is
        }
    }

    private static Argument[]? Compile(ImmutableArray<ContractParameter> parameters)
    {
        var compiled = new List<Argument>();
        foreach (var parameter in parameters)
        {
            if (JsonCodecs.Of(parameter.Json) is not { } codec)
            {
                return null;
            }

            byte[] name = [.. compiled.Count == 0 ? "\""u8 : ",\""u8, .. parameter.EncodedName.EncodedUtf8Bytes, .. "\":"u8];
            compiled.Add(new(parameter, name, codec));
        }

        return [.. compiled];
    }

    /// <summary>Whether the arguments that have their defaults differ from the arguments that are null.</summary>
    private bool NeedsDefaultList(object?[] arguments)
    {
        foreach (var parameter in parameters)
        {
            var argument = arguments[parameter.Position];
            if (!parameter.IsRequired && parameter.IsDefault(argument) != (argument is null))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Writes the object without its closing brace, as <see cref="Serialize"/> does.</summary>
    private bool TryWrite(JsonScratch scratch, object?[] arguments)
    {
        if (_compiled.Value is not { } compiled)
        {
            return false;
        }

        try
        {
            scratch.Append('{');
            foreach (var (parameter, name, codec) in compiled)
            {
                scratch.Append(name);
                codec.WriteBoxed(scratch, arguments[parameter.Position]);
            }

            return !scratch.HasFailed;
        }
        catch (Exception)
        {
            return false; // the serializer says where the fault is
        }
    }

    private void Serialize(JsonScratch scratch, object?[] arguments)
    {
        var writer = scratch.Writer;
        writer.WriteStartObject();
        foreach (var parameter in parameters)
        {
            writer.WritePropertyName(parameter.EncodedName);
            try
            {
                JsonSerializer.Serialize(writer, arguments[parameter.Position], parameter.Json);
            }
            catch (Exception fault) when (UnwritableValue.Caused(fault))
            {
                throw new ArgumentException(
                    UnwritableValue.Describe($"the argument {parameter.Name}", arguments[parameter.Position], parameter.Json, fault),
                    fault);
            }
        }

        scratch.Flush();
    }

    /// <summary>A parameter, with all JSON between the value before and its own.</summary>
    private readonly record struct Argument(ContractParameter Parameter, byte[] Name, JsonCodec Codec);
}
