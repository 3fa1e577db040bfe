using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Registers the components that admit new rows.</summary>
internal static class AdmissionRegistration
{
    public static void AddAdmission(this IServiceCollection services)
    {
        services.AddSingleton<DelayCounts>();
        services.AddSingleton<DelayAuthorization>();
        services.AddSingleton<SenderChecks>();
        services.AddSingleton<AdmissionReports>();
        services.AddSingleton<Admitter>();
    }
}
