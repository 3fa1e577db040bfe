using System.IO.Hashing;
using Mesh.Fuzz.Targets;

namespace Mesh.Fuzz.Running;

/// <summary>Inputs that are kept in files, in a folder for each target.</summary>
/// <param name="folder">The folder that has these folders.</param>
internal sealed class Corpus(string folder)
{
    /// <summary>The corpus that is shipped with the program.</summary>
    public static Corpus Shipped { get; } = new(Path.Combine(AppContext.BaseDirectory, "Corpus"));

    /// <summary>The folder that has a folder for each target.</summary>
    public string Folder { get; } = folder;

    /// <summary>Returns the inputs of a target with the names of their files, sorted by name.</summary>
    public IReadOnlyList<(string File, byte[] Input)> Of(FuzzTarget target) =>
        Directory.Exists(FolderOf(target))
            ? [.. Directory.GetFiles(FolderOf(target)).Order(StringComparer.Ordinal).Select(path => (Path.GetFileName(path), File.ReadAllBytes(path)))]
            : [];

    /// <summary>Saves an input.</summary>
    /// <param name="target">The target.</param>
    /// <param name="why">The beginning of the file's name.</param>
    /// <param name="input">The input.</param>
    /// <returns>The path of the file.</returns>
    public string Keep(FuzzTarget target, string why, byte[] input)
    {
        Directory.CreateDirectory(FolderOf(target));
        var path = Path.Combine(FolderOf(target), $"{why}-{XxHash3.HashToUInt64(input):x16}");
        File.WriteAllBytes(path, input);
        return path;
    }

    /// <summary>Deletes the inputs of a target whose file names have this beginning.</summary>
    public void Forget(FuzzTarget target, string why)
    {
        foreach (var path in Directory.Exists(FolderOf(target)) ? Directory.GetFiles(FolderOf(target), $"{why}-*") : [])
        {
            File.Delete(path);
        }
    }

    private string FolderOf(FuzzTarget target) => Path.Combine(Folder, target.Name);
}
