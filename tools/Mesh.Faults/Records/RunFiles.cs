using System.Runtime.InteropServices;
using System.Text;

namespace Mesh.Faults.Records;

/// <summary>Reads the files in which processes record their runs. Each line is read only once, so polling is cheap. Not thread-safe.</summary>
internal sealed class RunFiles(string folder)
{
    private readonly Dictionary<string, long> _positions = [];
    private readonly Dictionary<string, List<BacklogRun>> _runs = [];

    /// <summary>Returns the runs of a service that have begun so far.</summary>
    internal IReadOnlyList<BacklogRun> Read(string service)
    {
        foreach (var path in Directory.GetFiles(folder, "*.runs"))
        {
            foreach (var words in ReadNewLines(path).Select(line => line.Split(' ')))
            {
                var time = DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(words[5], null));
                GetRuns(words[1]).Add(new(int.Parse(words[0], null), int.Parse(words[2], null), int.Parse(words[3], null), words[4], time));
            }
        }

        return [.. GetRuns(service)];
    }

    private List<BacklogRun> GetRuns(string service) => CollectionsMarshal.GetValueRefOrAddDefault(_runs, service, out _) ??= [];

    private string[] ReadNewLines(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        file.Position = _positions.GetValueOrDefault(path);
        var bytes = new byte[file.Length - file.Position];
        file.ReadExactly(bytes);
        var complete = Array.LastIndexOf(bytes, (byte)'\n') + 1;
        _positions[path] = _positions.GetValueOrDefault(path) + complete;
        return Encoding.UTF8.GetString(bytes, 0, complete).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
