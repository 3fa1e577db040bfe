namespace Mesh.Configuration;

/// <summary>A HOCON configuration text and its name.</summary>
/// <param name="Name">The name that error messages use for the text, such as the file's path.</param>
/// <param name="Text">The HOCON text.</param>
public sealed record HoconSource(string Name, string Text)
{
    internal const string Reference = "reference.conf";

    /// <summary>Reads a HOCON file. The file must be UTF-8, unless it has a byte order mark for another encoding.</summary>
    /// <exception cref="IOException">The file does not exist or cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The process does not have permission to read the file.</exception>
    public static HoconSource FromFile(string path) => new(path, File.ReadAllText(path));

    /// <summary>A line of it, as error messages name it; null for <c>reference.conf</c>, which no deployment can change.</summary>
    internal string? Origin(int line) => Name == Reference ? null : $"{Name}, line {line}";
}
