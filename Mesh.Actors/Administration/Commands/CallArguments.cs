using System.Text;
using System.Text.Json;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Checks the JSON of a call that a person has typed. Types and missing values are for the service to judge.</summary>
/// <remarks>An unknown argument from a person is a typing error, even if it is null, so the error lists the parameters.</remarks>
internal static class CallArguments
{
    /// <summary>Returns the arguments as the call carries them.</summary>
    /// <param name="text">What was typed; nothing counts as an object without members.</param>
    /// <param name="method">The method; null if it isn't known.</param>
    /// <exception cref="CommandFailedException">They are no JSON, or the method has no such argument.</exception>
    public static byte[] Read(string text, MethodSummary? method)
    {
        var json = Encoding.UTF8.GetBytes(text);
        if (string.IsNullOrWhiteSpace(text))
        {
            return [];
        }

        try
        {
            using var document = JsonDocument.Parse(json);
            if (method is not null && document.RootElement.ValueKind == JsonValueKind.Object)
            {
                CheckNames(document.RootElement, method);
            }

            return json;
        }
        catch (JsonException fault)
        {
            throw Refusal(Explain(fault, text, json));
        }
        catch (InvalidOperationException)
        {
            throw Refusal("The name of an argument is not valid Unicode.");
        }
    }

    private static void CheckNames(JsonElement arguments, MethodSummary method)
    {
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var argument in arguments.EnumerateObject())
        {
            if (!method.Parameters.Contains(argument.Name, StringComparer.OrdinalIgnoreCase))
            {
                var wanted = method.Parameters.IsEmpty
                    ? "The method takes no arguments"
                    : $"The method takes {string.Join(", ", method.Parameters)}";
                throw Refusal($"The method {method.Names[0]} has no argument \"{argument.Name}\". {wanted}.");
            }

            if (!seen.Add(argument.Name))
            {
                throw Refusal($"The argument \"{argument.Name}\" is given twice. Give it only once.");
            }
        }
    }

    /// <summary>Its text quotes the arguments, of which the audit has the length alone.</summary>
    private static CommandFailedException Refusal(string text) => new(text) { Audited = "bad-arguments" };

    private static string Explain(JsonException fault, string text, byte[] json)
    {
        var line = (int)(fault.LineNumber ?? 0);
        var start = 0;
        for (var i = 0; i < line; i++)
        {
            start += json.AsSpan(start).IndexOf((byte)'\n') + 1;
        }

        var column = Encoding.UTF8.GetCharCount(json.AsSpan(start, Math.Min((int)(fault.BytePositionInLine ?? 0), json.Length - start)));
        var hint = text.Contains('"', StringComparison.Ordinal) ? "" : " If the shell removed the double quotes, "
            + "enclose the whole JSON text in single quotes.";
        return $"The arguments are not valid JSON at line {line + 1}, column {column + 1}: {fault.Message.Split(" LineNumber:")[0]}{hint}";
    }
}
