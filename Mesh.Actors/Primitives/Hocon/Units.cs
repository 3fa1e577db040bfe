namespace Mesh.Primitives;

/// <summary>The units in which options state their valid ranges.</summary>
internal static class Units
{
    public const int KiB = 1 << 10;
    public const int MiB = 1 << 20;
    public const int GiB = 1 << 30;

    public static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);
    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan Hour = TimeSpan.FromHours(1);
}
