using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

internal sealed class SendingInterceptor : SaveChangesInterceptor
{
    public Action<DbContext> Send { get; set; } = _ => { };

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        Send(eventData.Context!);
        return new(result);
    }
}
