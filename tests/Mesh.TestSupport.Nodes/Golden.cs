using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Mesh.Primitives;

namespace Mesh.Tests.Support;

/// <summary>Compares output with files that people can review.</summary>
/// <remarks>After an intended change, <c>MESH_GOLDEN=write dotnet test PROJECT</c> updates the files. Review what has changed.</remarks>
internal static class Golden
{
    /// <summary>Asserts that the text equals the file <c>Golden/NAME</c> in the test's folder.</summary>
    public static void Is(string name, string text, [CallerFilePath] string test = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(test)!, "Golden", name);
        text = Regex.Replace(text, $"(?<=pbm |Mesh +|\"meshVersion\":\"){Regex.Escape(MeshVersion.Current)}", "VERSION");
        if (Environment.GetEnvironmentVariable("MESH_GOLDEN") == "write")
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
        }

        Assert.True(File.Exists(path), $"there is no {path}; MESH_GOLDEN=write has it written");
        Assert.Equal(File.ReadAllText(path), text);
    }

    /// <summary>Asserts that the file has these lines.</summary>
    public static void Lines(string name, IEnumerable<string?> lines, [CallerFilePath] string test = "") =>
        Is(name, string.Concat(lines.Select(line => $"{line}\n")), test);

    /// <summary>Asserts that the file has each input, and below it what the input is answered with.</summary>
    public static void Table(string name, string[] inputs, Func<string, string> answer, [CallerFilePath] string test = "") =>
        Lines(name, inputs.Select(input => Row(input, AnswerTo(input, answer))), test);

    /// <inheritdoc cref="Table"/>
    public static async Task TableAsync(string name, string[] inputs, Func<string, Task<string>> answer, [CallerFilePath] string test = "")
    {
        List<string> rows = [];
        foreach (var input in inputs)
        {
            try
            {
                rows.Add(Row(input, await answer(input)));
            }
            catch (Exception fault)
            {
                throw Unanswered(input, fault);
            }
        }

        Lines(name, rows, test);
    }

    private static string AnswerTo(string input, Func<string, string> answer)
    {
        try
        {
            return answer(input);
        }
        catch (Exception fault)
        {
            throw Unanswered(input, fault);
        }
    }

    private static InvalidOperationException Unanswered(string input, Exception fault) => new($"The input was: {input}", fault);

    // With a NUL in it, git would take the file for binary and show no changes.
    private static string Row(string input, string answer) =>
        $"> {input.ReplaceLineEndings(@"\n").Replace("\0", @"\0", StringComparison.Ordinal)}\n{answer}";
}
