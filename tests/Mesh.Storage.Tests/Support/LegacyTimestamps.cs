using System.Runtime.CompilerServices;

namespace Mesh.Storage.Tests.Support;

/// <summary>Sets <c>Npgsql.EnableLegacyTimestampBehavior</c> if <c>MESH_LEGACY_TIMESTAMPS</c> is <c>true</c>, before Npgsql reads it.</summary>
internal static class LegacyTimestamps
{
    public static bool IsOn => Environment.GetEnvironmentVariable("MESH_LEGACY_TIMESTAMPS") == "true";

    [ModuleInitializer]
    internal static void Apply() => AppContext.SetSwitch("Npgsql.EnableLegacyTimestampBehavior", IsOn);
}
