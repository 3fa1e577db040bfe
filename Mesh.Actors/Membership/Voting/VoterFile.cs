using System.Text.Json;

namespace Mesh.Membership;

/// <summary>
/// Keeps a node's <see cref="VoterRecord"/> in a file of its directory. If the process or the machine stops during a write, the file is
/// either the new one or the previous one. For one writer.
/// </summary>
/// <param name="directory">The directory, which need not exist; null if the node has no persistent one.</param>
internal sealed class VoterFile(string? directory) : IVoterStore
{
    /// <summary>The file's name.</summary>
    public const string Name = "voters.json";

    /// <inheritdoc/>
    public string? Fault => directory is null
        ? "the node has no persistent directory. Set mesh.node.directory."
        : null;

    private string Location => Path.Combine(directory!, Name);

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The file is damaged; the message says what to do.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">It must not be read.</exception>
    public VoterRecord? Read()
    {
        if (directory is null || !File.Exists(Location))
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(Location), VoterJson.Default.VoterRecord) is { } record
                && record.Voters.IsValid
                ? record
                : throw new JsonException();
        }
        catch (JsonException fault)
        {
            throw new InvalidDataException(
                $"{Location} is damaged. If the other nodes are running, delete the file. "
                + "This node then gets the list of voters from those nodes.", fault);
        }
    }

    /// <inheritdoc/>
    public string? Write(VoterRecord record)
    {
        if (Fault is { } missing)
        {
            return missing;
        }

        try
        {
            Directory.CreateDirectory(directory!);
            var next = Location + ".next";
            using (var file = new FileStream(next, FileMode.Create, FileAccess.Write, FileShare.None))
            {
                JsonSerializer.Serialize(file, record, VoterJson.Default.VoterRecord);
                file.Flush(flushToDisk: true);
            }

            File.Move(next, Location, overwrite: true);
            return null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return $"Cannot write {Location}: {fault.Message}";
        }
    }
}
