using System.Net;
using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>Holds the settings of the <c>petabridge.cmd</c> configuration section, which configures the port for <c>pbm</c>.</summary>
/// <param name="Host">The address to listen on.</param>
/// <param name="Port">The port to listen on. With 0, the operating system chooses a port.</param>
/// <param name="LogPalettesOnStartup">Whether the node logs its palettes at startup.</param>
internal sealed record PbmOptions(string Host, int Port, bool LogPalettesOnStartup)
{
    /// <summary>Whether other machines can reach pbm's port.</summary>
    internal bool IsExposed => !(IPAddress.TryParse(Host, out var address) && IPAddress.IsLoopback(address));

    public static PbmOptions Read(SettingsReader settings) => new(
        NodeOptionsReader.ListenAddress(settings, "petabridge.cmd.host"),
        settings.Number("petabridge.cmd.port", 0, 65_535),
        settings.Flag("petabridge.cmd.log-palettes-on-startup"));
}
