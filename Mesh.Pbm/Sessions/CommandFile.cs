using System.Text;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;

namespace Mesh.Pbm;

/// <summary>A local text that a command names.</summary>
/// <param name="Argument">The argument's name.</param>
/// <param name="Text">The text.</param>
internal sealed record CommandFile(string Argument, string Text)
{
    private const string StandardInput = "-";

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true); // also after a BOM

    /// <summary>
    /// Reads the files that the request names, and returns them for each run of the command: one, but for a file of lines, which is read while
    /// the runs are enumerated.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="request">Its arguments.</param>
    /// <param name="input">The standard input; null if commands can't read it.</param>
    /// <param name="interrupted">Cancelled when the user interrupts.</param>
    /// <exception cref="PbmException">One can't be read, or is too large.</exception>
    public static async Task<IEnumerable<IReadOnlyList<CommandFile>>> ReadAsync(
        CommandDescription command, CommandRequest request, TextReader? input, CancellationToken interrupted)
    {
        var files = new List<CommandFile>();
        (string Argument, string Path)? lines = null;
        foreach (var (name, value) in request.Arguments)
        {
            var argument = command.Arguments.First(one => one.Name == name);
            if (argument is { IsFile: true, IsLines: true })
            {
                lines = (name, value);
            }
            else if (argument.IsFile)
            {
                files.Add(new(name, ReadFile(value)));
            }
            else if (argument.AcceptsFile && ArgumentDefinition.IsFileReference(value))
            {
                files.Add(new(name, value == StandardInput
                    ? await ReadInputAsync(argument, input, interrupted)
                    : ReadFile(value[1..])));
            }
        }

        if (lines is not { } source)
        {
            return [files];
        }

        var replaces = request.Arguments.Any(argument => argument.Name == "replace");
        return PartsOf(source.Path, replaces).Select(part => (IReadOnlyList<CommandFile>)[.. files, new(source.Argument, part)]);
    }

    private static IEnumerable<string> PartsOf(string path, bool mustBeComplete)
    {
        using var parts = ExportFile.ReadParts(path, StrictUtf8, mustBeComplete).GetEnumerator();
        while (Guard(path, parts.MoveNext))
        {
            yield return parts.Current;
        }
    }

    private static string ReadFile(string path)
    {
        using var file = Guard(path, () => new StreamReader(path, StrictUtf8));
        return Guard(path, () => Read(file, path));
    }

    private static T Guard<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (DecoderFallbackException fault)
        {
            throw new PbmException(
                ExitCode.Usage,
                    $"Cannot read the file \"{path}\": it contains the invalid byte {Convert.ToHexString(fault.BytesUnknown ?? [])}. "
                    + "Save the file as UTF-8.");
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new PbmException(ExitCode.Usage, $"Cannot read the file \"{path}\": {fault.Message}");
        }
    }

    // The console has no asynchronous reader: a read that is interrupted goes on until the process ends.
    private static Task<string> ReadInputAsync(ArgumentDefinition argument, TextReader? input, CancellationToken interrupted) => input is null
        ? throw new PbmException(
            ExitCode.Usage,
                $"{argument.Label} is \"-\", but an interactive session reads its commands from standard input. "
                + "Use @FILE to read the value from a file.")
        : Task.Run(() => Read(input, "The standard input"), interrupted).WaitAsync(interrupted);

    private static string Read(TextReader reader, string name)
    {
        var text = new StringBuilder();
        var buffer = new char[FileText.MaxPiece];
        for (int read; (read = reader.Read(buffer)) > 0;)
        {
            text.Append(buffer, 0, read);
            if (text.Length > FileText.MaxChars)
            {
                throw new PbmException(ExitCode.Usage, $"{name} is too long. The maximum is {FileText.MaxChars} characters.");
            }
        }

        return text.ToString();
    }
}
