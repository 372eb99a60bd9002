#include "CFreeIPMI.h"

#include <freeipmi/freeipmi.h>
#include <stdlib.h>
#include <string.h>

struct fwpc_session {
    ipmi_ctx_t context;
    int completion_code;
};

_Static_assert(IPMI_CHASSIS_CONTROL_POWER_DOWN == 0, "IPMI 2.0, 28.3: 0h is power down");
_Static_assert(IPMI_CHASSIS_CONTROL_POWER_UP == 1, "IPMI 2.0, 28.3: 1h is power up");

const uint8_t fwpc_privilege_user = IPMI_PRIVILEGE_LEVEL_USER;
const uint8_t fwpc_privilege_operator = IPMI_PRIVILEGE_LEVEL_OPERATOR;
const uint8_t fwpc_privilege_administrator = IPMI_PRIVILEGE_LEVEL_ADMIN;

const uint32_t fwpc_workaround_authcap = IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_AUTHENTICATION_CAPABILITIES;
const uint32_t fwpc_workaround_intel20 = IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_INTEL_2_0_SESSION;
const uint32_t fwpc_workaround_supermicro20 = IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_SUPERMICRO_2_0_SESSION;
const uint32_t fwpc_workaround_sun20 = IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_SUN_2_0_SESSION;
const uint32_t fwpc_workaround_opensesspriv = IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_OPEN_SESSION_PRIVILEGE;
const uint32_t fwpc_workaround_integritycheckvalue = IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_NON_EMPTY_INTEGRITY_CHECK_VALUE;
const uint32_t fwpc_workaround_nochecksumcheck = IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_NO_CHECKSUM_CHECK;

static fwpc_session *create_session(void) {
    fwpc_session *created = calloc(1, sizeof *created);
    if (!created) return NULL;
    created->completion_code = -1;
    created->context = ipmi_ctx_create();
    if (created->context) return created;
    free(created);
    return NULL;
}

/* Frees a session that could not be opened, and returns the reason. */
static int discard_session(fwpc_session *session) {
    int error = ipmi_ctx_errnum(session->context);
    ipmi_ctx_destroy(session->context);
    free(session);
    return error ? error : IPMI_ERR_INTERNAL_ERROR;
}

int fwpc_open_device(const char *device, fwpc_session **session) {
    *session = NULL;
    fwpc_session *opened = create_session();
    if (!opened) return IPMI_ERR_OUT_OF_MEMORY;
    if (ipmi_ctx_open_inband(opened->context, IPMI_DEVICE_OPENIPMI, 0, 0, 0, device, 0, IPMI_FLAGS_DEFAULT) < 0)
        return discard_session(opened);
    *session = opened;
    return 0;
}

int fwpc_open(const struct fwpc_target *target, fwpc_session **session) {
    *session = NULL;
    fwpc_session *opened = create_session();
    if (!opened) return IPMI_ERR_OUT_OF_MEMORY;
    if (ipmi_ctx_open_outofband_2_0(opened->context, target->hostname, target->username, target->password, target->k_g,
                                    target->k_g_length, target->privilege, target->cipher_suite,
                                    target->session_timeout, target->retransmission_timeout,
                                    target->workaround_flags, IPMI_FLAGS_DEFAULT) < 0)
        return discard_session(opened);
    *session = opened;
    return 0;
}

void fwpc_close(fwpc_session *session) {
    if (!session) return;
    ipmi_ctx_close(session->context);
    ipmi_ctx_destroy(session->context);
    free(session);
}

int fwpc_completion_code(const fwpc_session *session) { return session->completion_code; }

/* Keeps the completion code of an answer, whether or not the command succeeded. */
static void keep_completion_code(fwpc_session *session, fiid_obj_t answer) {
    uint64_t code = 0;
    session->completion_code = fiid_obj_get(answer, "comp_code", &code) == 1 ? (int)code : -1;
}

/* The error number of a call that returned `result` and filled `answer`. */
static int finish(fwpc_session *session, int result, fiid_obj_t answer) {
    int error = 0;
    if (result < 0) {
        error = ipmi_ctx_errnum(session->context);
        if (!error) error = IPMI_ERR_INTERNAL_ERROR;
    }
    keep_completion_code(session, answer);
    return error;
}

int fwpc_read_power(fwpc_session *session, int *power) {
    *power = -1;
    fiid_obj_t answer = fiid_obj_create(tmpl_cmd_get_chassis_status_rs);
    if (!answer) return IPMI_ERR_OUT_OF_MEMORY;
    int error = finish(session, ipmi_cmd_get_chassis_status(session->context, answer), answer);
    uint64_t is_on = 0;
    if (!error && fiid_obj_get(answer, "current_power_state.power_is_on", &is_on) == 1) *power = is_on != 0;
    fiid_obj_destroy(answer);
    return error;
}

static int chassis_control(fwpc_session *session, uint8_t control) {
    fiid_obj_t answer = fiid_obj_create(tmpl_cmd_chassis_control_rs);
    if (!answer) return IPMI_ERR_OUT_OF_MEMORY;
    int error = finish(session, ipmi_cmd_chassis_control(session->context, control, answer), answer);
    fiid_obj_destroy(answer);
    return error;
}

int fwpc_power_down(fwpc_session *session) { return chassis_control(session, IPMI_CHASSIS_CONTROL_POWER_DOWN); }

int fwpc_power_up(fwpc_session *session) { return chassis_control(session, IPMI_CHASSIS_CONTROL_POWER_UP); }

/* An application command without data. `answer` gets command, completion code and data as sent.
 *
 * Raw, because identities are wanted as sent, FreeIPMI's template splitting a GUID into the fields of RFC 4122; and because
 * it refuses a Get Device ID with two of the four optional bytes at its end, as pyghmi 1.6 sends it. */
static int ask(fwpc_session *session, uint8_t command, uint8_t *answer, size_t size, int data_length) {
    session->completion_code = -1;
    int length = ipmi_cmd_raw(session->context, 0, IPMI_NET_FN_APP_RQ, &command, 1, answer, size);
    if (length < 0) return ipmi_ctx_errnum(session->context);
    if (length >= 2) session->completion_code = answer[1];
    if (session->completion_code == IPMI_COMP_CODE_INSUFFICIENT_PRIVILEGE_LEVEL)
        return IPMI_ERR_PRIVILEGE_LEVEL_INSUFFICIENT;
    if (session->completion_code != 0) return IPMI_ERR_BAD_COMPLETION_CODE;
    return length < 2 + data_length ? IPMI_ERR_IPMI_ERROR : 0;
}

int fwpc_read_device_id(fwpc_session *session, struct fwpc_device_id *device) {
    uint8_t answer[64];
    int error = ask(session, IPMI_CMD_GET_DEVICE_ID, answer, sizeof answer, 11);
    if (error) return error;
    const uint8_t *data = answer + 2;
    device->device = data[0];
    device->is_starting = data[2] >> 7;
    device->firmware_major = data[2] & 0x7F;
    device->firmware_minor = data[3];
    /* 20 bits; the rest is reserved. */
    device->manufacturer = (uint32_t)data[6] | (uint32_t)data[7] << 8 | (uint32_t)(data[8] & 0x0F) << 16;
    device->product = (uint16_t)(data[9] | data[10] << 8);
    return 0;
}

int fwpc_read_system_guid(fwpc_session *session, uint8_t *guid) {
    uint8_t answer[64];
    int error = ask(session, IPMI_CMD_GET_SYSTEM_GUID, answer, sizeof answer, 16);
    if (!error) memcpy(guid, answer + 2, 16);
    return error;
}

int fwpc_request(fwpc_session *session, uint8_t lun, uint8_t function, const uint8_t *request, uint32_t request_length,
                 uint8_t *answer, uint32_t *length) {
    int received = ipmi_cmd_raw(session->context, lun, function, request, request_length, answer, *length);
    if (received < 0) return ipmi_ctx_errnum(session->context);
    *length = (uint32_t)received;
    return received < 2 ? IPMI_ERR_IPMI_ERROR : 0;
}

const char *fwpc_error_text(int error) { return ipmi_ctx_strerror(error); }

static uint32_t sel_field(fiid_obj_t answer, const char *name) {
    uint64_t value = 0;
    return fiid_obj_get(answer, name, &value) == 1 ? (uint32_t)value : 0;
}

int fwpc_sel_read_info(fwpc_session *session, struct fwpc_sel_info *info) {
    fiid_obj_t answer = fiid_obj_create(tmpl_cmd_get_sel_info_rs);
    if (!answer) return IPMI_ERR_OUT_OF_MEMORY;
    int result = ipmi_cmd_get_sel_info(session->context, answer);
    int error = finish(session, result, answer);
    info->entries = (uint16_t)sel_field(answer, "entries");
    info->last_addition = sel_field(answer, "most_recent_addition_timestamp");
    info->last_erase = sel_field(answer, "most_recent_erase_timestamp");
    info->can_reserve = (uint8_t)sel_field(answer, "reserve_sel_command_supported");
    info->can_delete = (uint8_t)sel_field(answer, "delete_sel_command_supported");
    fiid_obj_destroy(answer);
    return error;
}

int fwpc_sel_read_entry(fwpc_session *session, uint16_t id, uint8_t *record, uint16_t *next) {
    fiid_obj_t answer = fiid_obj_create(tmpl_cmd_get_sel_entry_rs);
    if (!answer) return IPMI_ERR_OUT_OF_MEMORY;
    int result = ipmi_cmd_get_sel_entry(session->context, 0, id, 0, IPMI_SEL_READ_ENTIRE_RECORD_BYTES_TO_READ, answer);
    int error = finish(session, result, answer);
    if (!error && fiid_obj_get_data(answer, "record_data", record, 16) != 16) error = IPMI_ERR_IPMI_ERROR;
    *next = (uint16_t)sel_field(answer, "next_record_id");
    fiid_obj_destroy(answer);
    return error;
}

int fwpc_sel_reserve(fwpc_session *session, uint16_t *reservation) {
    fiid_obj_t answer = fiid_obj_create(tmpl_cmd_reserve_sel_rs);
    if (!answer) return IPMI_ERR_OUT_OF_MEMORY;
    int result = ipmi_cmd_reserve_sel(session->context, answer);
    int error = finish(session, result, answer);
    *reservation = (uint16_t)sel_field(answer, "reservation_id");
    fiid_obj_destroy(answer);
    return error;
}

int fwpc_sel_delete_entry(fwpc_session *session, uint16_t reservation, uint16_t id) {
    fiid_obj_t answer = fiid_obj_create(tmpl_cmd_delete_sel_entry_rs);
    if (!answer) return IPMI_ERR_OUT_OF_MEMORY;
    int result = ipmi_cmd_delete_sel_entry(session->context, reservation, id, answer);
    int error = finish(session, result, answer);
    fiid_obj_destroy(answer);
    return error;
}

int fwpc_sel_clear(fwpc_session *session, uint16_t reservation) {
    fiid_obj_t answer = fiid_obj_create(tmpl_cmd_clear_sel_rs);
    if (!answer) return IPMI_ERR_OUT_OF_MEMORY;
    int result = ipmi_cmd_clear_sel(session->context, reservation, IPMI_SEL_CLEAR_OPERATION_INITIATE_ERASE, answer);
    int error = finish(session, result, answer);
    fiid_obj_destroy(answer);
    return error;
}
