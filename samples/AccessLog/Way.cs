using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Identity;

namespace Mesh.Samples.AccessLog;

/// <summary>The connection settings from the command line.</summary>
/// <param name="Via">One of <see cref="Transports.All"/>.</param>
/// <param name="Gateways">The HTTP gateways. There is at least one.</param>
/// <param name="Seeds">The control plane addresses of the seeds. There is at least one.</param>
/// <param name="Hostname">The host name or IPv4 address at which the cluster reaches this process.</param>
/// <param name="PbmPort">The port for <c>pbm</c> while this process is a member, or 0 for any free port.</param>
/// <param name="Certificate">The certificate, key and certificate authorities of this process, or null if the nodes do not use TLS.</param>
internal sealed record Way(
    string Via, ImmutableArray<Uri> Gateways, ImmutableArray<HostPort> Seeds, string Hostname, int PbmPort, TlsFiles? Certificate = null);
