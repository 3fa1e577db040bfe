using System.Net;
using Mesh.Gateway.Configuration;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Mesh.Gateway.Connections;

/// <summary>Makes a server listen on the gateway's ports.</summary>
internal static class GatewayListener
{
    /// <remarks>HTTP/2 without TLS needs its own port, because nothing negotiates the protocol of such a connection.</remarks>
    internal static void Listen(this KestrelServerOptions server, GatewayOptions gateway)
    {
        var connections = server.ApplicationServices.GetRequiredService<ConnectionLimits>();
        server.Listen(IPAddress.Parse(gateway.Host), gateway.Port, listen =>
        {
            connections.Guard(listen);
            server.ApplicationServices.GetService<ServerCertificate>()?.Serve(listen);
        });
        if (gateway.Http2Port > 0)
        {
            server.Listen(IPAddress.Parse(gateway.Host), gateway.Http2Port, listen =>
            {
                connections.Guard(listen);
                listen.Protocols = HttpProtocols.Http2;
            });
        }
    }
}
