namespace Mesh.Tests.Support;

/// <summary>A test that is skipped on Windows and macOS.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LinuxFactAttribute : FactAttribute
{
    /// <param name="requirement">What the test needs: one of <see cref="Requires"/>.</param>
    public LinuxFactAttribute(string requirement) => Skip = Requires.GetSkipReason(Requirement = requirement);

    public string Requirement { get; }
}

/// <summary>A theory that is skipped on Windows and macOS.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LinuxTheoryAttribute : TheoryAttribute
{
    /// <param name="requirement">What the test needs: one of <see cref="Requires"/>.</param>
    public LinuxTheoryAttribute(string requirement) => Skip = Requires.GetSkipReason(Requirement = requirement);

    public string Requirement { get; }
}

/// <summary>The reasons why a test runs only on Linux.</summary>
internal static class Requires
{
    public const string Signals = "Linux signals";
    public const string Programs = "Linux programs such as sh, bash, flock or script";
    public const string FileModes = "Unix file modes";
    public const string Paths = "Linux paths such as /proc, /dev or /home";
    public const string SymbolicLinks = "the right to create symbolic links";
    public const string LoopbackAddresses = "loopback addresses other than 127.0.0.1";
    public const string OpenFileDeletion = "to delete or move a file that is open";
    public const string Tls13 = "a TLS 1.3 server";

    public static string? GetSkipReason(string requirement) =>
        OperatingSystem.IsLinux() ? null : $"This test runs only on Linux, because it needs {requirement}.";

    /// <summary>Returns why a test that needs a Linux program is skipped, or null. In CI on Linux, such a test fails instead.</summary>
    public static string? GetSkipReason(bool isInstalled, string advice) =>
        GetSkipReason(Programs) ?? (isInstalled || Environment.GetEnvironmentVariable("CI") == "true" ? null : advice);
}
