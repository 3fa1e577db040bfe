namespace Mesh.Contracts;

/// <summary>What callers learn of an exception that a service throws.</summary>
internal static class ThrownText
{
    /// <summary>The most characters of a reply's detail that go to another node.</summary>
    public const int MaxChars = 8 * 1024;

    private const int MaxCharsOutsideTests = 512;

    /// <summary>
    /// Whether they get all of it, with message and stack: in a process that runs tests. Elsewhere they get its type alone, since a message
    /// may contain what they must not see; the log of the service's node has the rest.
    /// </summary>
    public static bool IsWhole { get; set; }

    /// <summary>The most characters of a reply's detail in this process: <see cref="MaxChars"/> or fewer.</summary>
    public static int Limit => IsWhole ? MaxChars : MaxCharsOutsideTests;

    /// <summary>Returns the end of a sentence, such as <c>the handler threw …</c>.</summary>
    public static string Of(Exception fault) => $"{fault.GetType().Name}.{(IsWhole ? $"{Environment.NewLine}{fault.ReadAll()}" : "")}";
}
