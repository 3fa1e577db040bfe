using System.Collections.Immutable;
using System.Text;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;

namespace Mesh.Administration;

/// <summary>Collects the files that a client uploads for its next command.</summary>
internal sealed class UploadedFiles
{
    private readonly Dictionary<string, StringBuilder> _texts = new(StringComparer.Ordinal);
    private int _chars;

    /// <summary>Adds a piece of a file.</summary>
    /// <exception cref="ProtocolException">The files exceed the limit for one command.</exception>
    public void Add(FileText piece)
    {
        _chars += piece.Text.Length;
        if (_chars > FileText.MaxChars)
        {
            throw new ProtocolException($"the files of a command have more than {FileText.MaxChars} characters");
        }

        if (!_texts.TryGetValue(piece.Argument, out var text))
        {
            _texts[piece.Argument] = text = new StringBuilder();
        }

        text.Append(piece.Text);
    }

    /// <summary>Puts the texts of files into a request, where its arguments accept that.</summary>
    /// <exception cref="CommandFailedException">The client did not send one.</exception>
    public static CommandRequest Insert(
        IReadOnlyDictionary<string, string> files, CommandRequest request, ImmutableArray<ArgumentDefinition> arguments)
    {
        return request with { Arguments = [.. request.Arguments.Select(given => IsReference(given) ? given with { Value = TextOf(given) } : given)] };

        bool IsReference(ArgumentValue given) =>
            ArgumentDefinition.IsFileReference(given.Value) && arguments.Any(one => one.AcceptsFile && one.Name == given.Name);

        string TextOf(ArgumentValue given) => files.GetValueOrDefault(given.Name) ?? throw new CommandFailedException(
            $"The node did not receive {given.Value}. This pbm is older than the node and does not send files for {given.Name}. "
            + "Upgrade pbm.");
    }

    /// <summary>Returns all files by argument, and removes them.</summary>
    public IReadOnlyDictionary<string, string> Take()
    {
        var texts = _texts.ToDictionary(one => one.Key, one => one.Value.ToString());
        _texts.Clear();
        _chars = 0;
        return texts;
    }
}
