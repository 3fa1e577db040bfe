using Mesh.Identity;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Transport;

/// <summary>Registers a node's certificates, and the service that reloads them.</summary>
internal static class TlsRegistration
{
    /// <param name="services">The container.</param>
    /// <param name="identity">The node's certificates; null if TLS is not configured.</param>
    public static void AddTls(this IServiceCollection services, TlsIdentity? identity)
    {
        if (identity is not null)
        {
            services.AddSingleton(identity);
        }

        services.AddSingleton<ICertificateSource>(new PeerCertificates(identity));
        services.AddSingleton<CertificateInventory>();
        services.AddSingleton<CertificateWatch>();
        services.AddHostedService(provider => provider.GetRequiredService<CertificateWatch>());
    }
}
